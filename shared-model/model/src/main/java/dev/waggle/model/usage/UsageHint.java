package dev.waggle.model.usage;

/**
 * A suggestion to change a reservation or limit that does not match the actual usage.
 *
 * @param option of {@code docker service update}, such as {@code --reserve-memory}
 * @param value to type after it, such as {@code 192M} or {@code 0.25}
 * @param urgent whether tasks are about to be killed or throttled
 */
public record UsageHint(String text, String option, String value, boolean urgent) {}
