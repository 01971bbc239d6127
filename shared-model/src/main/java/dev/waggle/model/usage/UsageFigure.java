package dev.waggle.model.usage;

import java.util.OptionalLong;

/**
 * Processor use in billionths of a processor, or memory in bytes.
 *
 * @param used empty if there is no figure of the last 30 s
 * @param reserved by the running tasks; empty if they reserve nothing
 * @param limit of the running tasks, empty if one has none; of a node, its machine's size
 */
public record UsageFigure(OptionalLong used, OptionalLong reserved, OptionalLong limit) {}
