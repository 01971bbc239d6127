package dev.waggle.model.values;

import java.util.Map;

/**
 * What a checkout has last sent or pulled: the base of the three-way comparison. The leader writes
 * it, and the checkout only stores it.
 *
 * @param id that of the stack's values; likewise {@code serial}
 * @param digests by file and name, as in {@link ValueKey}
 */
public record ValueRecord(String id, long serial, Map<String, Map<String, String>> digests) {}
