package dev.waggle.manager.adapter.rest.console;

import java.util.Optional;

/**
 * The answer to an operator's update.
 *
 * @param version of the object once the change was applied; absent if it was removed meanwhile
 */
public record Updated(Optional<Long> version) {}
