package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.app.AgentPorts.Link;
import dev.waggle.agent.app.Membership.Member;
import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.content.TaskInputs;
import dev.waggle.node.host.BootId;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.NodeCredentials;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Describes this node to the managers and to task templates. The loop asks in every iteration, so
 * results are cached until an input changes. Confined to the loop's thread.
 */
final class SelfDescription implements AutoCloseable {
  private final AgentConfig config;
  private final String processId = UUID.randomUUID().toString();
  private final ProbePort probe = new ProbePort();
  private final Memoized<Optional<AgentMessage.Hello>> hello = new Memoized<>();
  private final Memoized<TaskInputs> taskInputs = new Memoized<>();

  SelfDescription(AgentConfig config) {
    this.config = config;
  }

  /** Returns the message that opens a session; empty while an input is still unknown. */
  Optional<AgentMessage.Hello> hello(
      Optional<Member> member, Optional<Link> link, Optional<EngineFacts> facts) {
    return hello.from(
        List.of(member, link, facts),
        () -> member.flatMap(m -> link.flatMap(l -> facts.map(f -> buildHello(m, l, f)))));
  }

  private AgentMessage.Hello buildHello(Member member, Link link, EngineFacts facts) {
    return new AgentMessage.Hello(
            AgentMessage.FORMAT,
            member.identity().nodeId(),
            processId,
            BootId.read(),
            Optional.of(probe.address(member.identity().listeners().advertise())),
            NodeDescriber.describe(facts, config, link.tls()))
        .withTrust(member.credentials().map(NodeCredentials::trustMark));
  }

  /** Returns the node facts, secrets and configs that tasks may use. */
  TaskInputs taskInputs(Optional<EngineFacts> facts, AssignedWork work) {
    return taskInputs.from(
        List.of(facts, work),
        () ->
            new TaskInputs(
                facts.map(found -> NodeDescriber.facts(found, config)),
                work.secrets(),
                work.configs()));
  }

  @Override
  public void close() {
    probe.close();
  }

  /** Caches a value until one of its inputs changes, compared by identity. */
  private static final class Memoized<T> {
    private List<Object> lastInputs = List.of();
    private Optional<T> cached = Optional.empty();

    T from(List<Object> inputs, Supplier<T> make) {
      if (cached.isEmpty() || !isUnchanged(inputs)) {
        cached = Optional.of(make.get());
        lastInputs = inputs;
      }
      return cached.get();
    }

    private boolean isUnchanged(List<Object> inputs) {
      for (int i = 0; i < inputs.size(); i++) {
        if (inputs.get(i) != lastInputs.get(i)) {
          return false;
        }
      }
      return true;
    }
  }
}
