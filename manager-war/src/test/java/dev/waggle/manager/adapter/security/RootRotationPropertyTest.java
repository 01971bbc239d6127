package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch.Stream;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.agents.dispatch.SessionFeeds;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.RootCommands;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeCredentials;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Rotates the root CA with real certificates. Nodes request, store and report certificates at
 * random times, lose responses and join. Meanwhile leaders change, and the operator rotates again
 * or returns to an earlier root.
 */
class RootRotationPropertyTest {
  private final RotatingSwarm swarm = new RotatingSwarm();
  private final List<Member> members = new ArrayList<>();
  private final List<Cluster> earlier = new ArrayList<>(List.of(swarm.cluster()));
  private Dispatcher dispatcher = new Dispatcher(RotatingSwarm.FOUNDER);
  private SessionFeeds feeds = new SessionFeeds(dispatcher);

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("rotation.seeds", 8));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void all_nodes_accept_each_other_throughout_and_at_last_no_other_root(long seed)
      throws GeneralSecurityException {
    Random random = new Random(seed);
    members.add(new Member(RotatingSwarm.FOUNDER));
    join(() -> {});
    NodeCertificate first = members.getFirst().shown;
    for (int i = 0; i < 200; i++) {
      happen(random);
      lead();
    }
    rotate();
    settle();

    Cluster last = swarm.cluster();
    for (Member member : members) {
      assertThat(member.shown.chain()).hasSize(1);
      assertThat(member.shown.root().tlsInfo()).isEqualTo(last.tlsInfo());
      assertThat(
              JoinToken.parse(last.bookkeeping().workerToken())
                  .orElseThrow()
                  .mismatch(member.shown.root()))
          .isEmpty();
      assertThatThrownBy(() -> member.accept(first)).isInstanceOf(CertificateException.class);
    }
  }

  @Test
  void thirty_nodes_are_told_at_a_time() throws GeneralSecurityException {
    while (members.size() < 32) {
      join(() -> {});
    }
    members.forEach(Member::report);
    rotate();
    lead();
    assertThat(members).filteredOn(member -> member.told).hasSize(30);
  }

  private void happen(Random random) throws GeneralSecurityException {
    Member one = members.get(random.nextInt(members.size()));
    switch (random.nextInt(40)) {
      case 0 -> rotate();
      case 1 -> {
        Cluster.Bookkeeping back = earlier.get(random.nextInt(earlier.size())).bookkeeping();
        swarm.runner.done(swarm.update(swarm.bringing(back.signerCertPem(), back.signerKeyPem())));
      }
      case 2 -> {
        dispatcher = new Dispatcher(RotatingSwarm.FOUNDER);
        feeds = new SessionFeeds(dispatcher);
      }
      case 3 -> one.granted = Optional.empty();
      case 4 -> one.told = true; // a routine renewal is due
      case 5 -> {
        if (members.size() < 3) {
          join(
              random.nextBoolean()
                  ? () -> {}
                  : () -> {
                    rotate();
                    settle();
                  });
        }
      }
      default -> {
        if (random.nextInt(3) == 0) {
          one.report();
        } else {
          one.renew();
        }
      }
    }
  }

  private interface Meanwhile {
    void run() throws GeneralSecurityException;
  }

  private void join(Meanwhile betweenSigningAndAdmission) throws GeneralSecurityException {
    Cluster signer = swarm.cluster();
    Member fresh = new Member(Clusters.nodeId("n" + members.size() + "x"));
    betweenSigningAndAdmission.run();
    try {
      swarm.runner.done(
          RootCommands.ifCaUnchanged(
              signer, ClusterCommands.admit(RotatingSwarm.joining(fresh.id))));
      members.add(fresh);
      fresh.meetAll();
    } catch (RejectedException _) {
      assertThat(swarm.cluster()).isNotEqualTo(signer);
    }
  }

  private void rotate() {
    swarm.runner.done(swarm.update(swarm.forced()));
    earlier.add(swarm.cluster());
  }

  private void lead() {
    swarm.decide();
    feeds.onSnapshot();
    feeds.send(swarm.runner.state(), false, 0);
  }

  private void settle() throws GeneralSecurityException {
    for (int i = 0; swarm.cluster().rootRotationInProgress(); i++) {
      assertThat(i).as("rounds without a fault").isLessThan(20);
      for (Member member : members) {
        member.renew();
        member.report();
        lead();
      }
    }
  }

  private final class Member implements Stream {
    final NodeId id;
    NodeCredentials held;
    NodeCertificate shown;
    Optional<NodeCredentials> granted = Optional.empty();
    boolean told;

    Member(NodeId id) throws GeneralSecurityException {
      this.id = id;
      held = swarm.issue(id);
      shown = NodeCertificate.of(held);
    }

    /** Performs the next half of a renewal: sends the request, or stores the response. */
    void renew() throws GeneralSecurityException {
      if (granted.isPresent()) {
        held = granted.get();
        shown = NodeCertificate.of(held);
        granted = Optional.empty();
        told = false;
        meetAll();
      } else if (told) {
        granted = Optional.of(swarm.issue(id));
      }
    }

    void report() {
      ManagerMessage.SessionStarted started =
          (ManagerMessage.SessionStarted)
              swarm.runner.done(
                  dispatcher.open(RotatingSwarm.hello(id, Optional.of(held.trustMark())), "a"));
      feeds.open(id, started.sessionId(), this, swarm.runner.state());
    }

    void meetAll() throws CertificateException {
      for (Member other : members) {
        accept(other.shown);
        other.accept(shown);
      }
    }

    void accept(NodeCertificate peer) throws CertificateException {
      new SwarmTrust(shown::root, PeerRule.MEMBER, Swarm.CLOCK).check(peer.chain());
    }

    @Override
    public boolean offer(ManagerMessage message) {
      told |=
          message instanceof ManagerMessage.RoleAssigned assigned
              && assigned.trust().filter(mark -> !mark.equals(held.trustMark())).isPresent();
      return true;
    }

    @Override
    public void close() {}
  }
}
