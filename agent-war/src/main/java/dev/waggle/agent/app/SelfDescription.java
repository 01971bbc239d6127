package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.app.AgentPorts.Link;
import dev.waggle.agent.app.Membership.Member;
import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.content.NodeSupply;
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
  private final Memoized<NodeSupply> supply = new Memoized<>();

  SelfDescription(AgentConfig config) {
    this.config = config;
  }

  /** Returns the message that opens a session; empty while an input is still unknown. */
  Optional<AgentMessage.Hello> hello(
      Optional<Member> member, Optional<Link> link, Optional<EngineFacts> facts) {
    return hello.from(
        List.of(member, link, facts),
        () -> member.flatMap(m -> link.flatMap(l -> facts.map(f -> introduce(m, l, f)))));
  }

  private AgentMessage.Hello introduce(Member member, Link link, EngineFacts facts) {
    return new AgentMessage.Hello(
            AgentMessage.FORMAT,
            member.identity().nodeId(),
            processId,
            BootId.read(),
            Optional.of(probe.address(member.identity().listeners().advertise())),
            NodeDescriber.describe(facts, config, link.tls()))
        .withTrust(member.credentials().map(NodeCredentials::trust));
  }

  /** Returns the node facts, secrets and configs that tasks may use. */
  NodeSupply supply(Optional<EngineFacts> facts, AssignedWork work) {
    return supply.from(
        List.of(facts, work),
        () ->
            new NodeSupply(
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
    private List<Object> parts = List.of();
    private Optional<T> made = Optional.empty();

    T from(List<Object> now, Supplier<T> make) {
      if (made.isEmpty() || !same(now)) {
        made = Optional.of(make.get());
        parts = now;
      }
      return made.get();
    }

    private boolean same(List<Object> now) {
      for (int i = 0; i < now.size(); i++) {
        if (now.get(i) != parts.get(i)) {
          return false;
        }
      }
      return true;
    }
  }
}
