package dev.waggle.model.usage;

import java.util.OptionalLong;

/**
 * Processor use in billionths of a processor, or memory in bytes.
 *
 * @param used empty if there is no sample from the last 30 s
 * @param reserved the total reservation of the running tasks; empty if there is none
 * @param limit their total limit, empty if a task has none; for a node, the machine's capacity
 */
public record UsageFigure(OptionalLong used, OptionalLong reserved, OptionalLong limit) {}
