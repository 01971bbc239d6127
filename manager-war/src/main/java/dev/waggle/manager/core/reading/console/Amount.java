package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.reading.health.NodeHealth;
import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.Resources;
import java.util.function.ToLongFunction;

/** The reserved and total CPU or memory of a node, as the scheduler counts them. */
public record Amount(long reserved, long total, String text) {
  static Amount cpu(NodeHealth node, NodeChecks checks) {
    long total = node.node().description().resources().nanoCpusOrZero();
    long reserved = reserved(node, checks, Resources::nanoCpusOrZero);
    return new Amount(reserved, total, Words.cpusOf(reserved, total));
  }

  static Amount memory(NodeHealth node, NodeChecks checks) {
    long total = node.node().description().resources().memoryBytesOrZero();
    long reserved = reserved(node, checks, Resources::memoryBytesOrZero);
    return new Amount(reserved, total, Words.bytesOf(reserved, total));
  }

  static long reserved(NodeHealth node, NodeChecks checks, ToLongFunction<Resources> part) {
    return part.applyAsLong(node.node().description().resources())
        - part.applyAsLong(checks.free(node.node()));
  }
}
