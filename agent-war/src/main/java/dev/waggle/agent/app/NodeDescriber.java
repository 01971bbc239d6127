package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.core.content.TaskInputs;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.Resources;
import java.util.Optional;

/** Builds the description that this node reports to the managers. */
final class NodeDescriber {
  private NodeDescriber() {}

  /** Describes the engine, with CPUs and memory capped at this node's configured share. */
  static NodeDescription describe(EngineFacts facts, AgentConfig config, TlsInfo tls) {
    return new NodeDescription(
        Optional.of(hostname(facts, config)),
        facts.platform(),
        resources(facts, config),
        facts.description(),
        tls,
        Optional.empty());
  }

  /** Returns the node's values for task templates. */
  static TaskInputs.Facts facts(EngineFacts facts, AgentConfig config) {
    return new TaskInputs.Facts(
        hostname(facts, config),
        facts.platform().os().orElse(""),
        facts.platform().architecture().orElse(""));
  }

  private static String hostname(EngineFacts facts, AgentConfig config) {
    return config.hostname().orElse(facts.hostname());
  }

  private static Resources resources(EngineFacts facts, AgentConfig config) {
    return new Resources(
        Optional.of(share(config.nanoCpus(), facts.nanoCpus())),
        Optional.of(share(config.memoryBytes(), facts.memoryBytes())),
        Optional.of(facts.genericResources()).filter(generic -> !generic.isEmpty()),
        Extra.NONE);
  }

  private static long share(Optional<Long> limit, long available) {
    return limit.map(max -> Math.min(max, available)).orElse(available);
  }
}
