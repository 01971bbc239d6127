package dev.waggle.manager.app.membership;

import static dev.waggle.manager.app.Identities.CLUSTER;
import static dev.waggle.manager.app.Identities.SELF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.dispatch.Epoch;
import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.dispatch.RenewGrant;
import dev.waggle.json.EngineJson;
import dev.waggle.json.SummedJson;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.app.Identities;
import dev.waggle.manager.app.Swarm;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.NodeCredentials;
import dev.waggle.node.ToldRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewalTest {
  private static final NodeId OTHER = new NodeId("bbbbbbbbbbbbbbbbbbbbbbbbb");

  private final AtomicInteger asked = new AtomicInteger();
  @TempDir private Path temp;
  private LoneNode self;
  private Renewal renewal;

  @BeforeEach
  void a_manager_that_is_told_to_be_a_worker() throws IOException, GeneralSecurityException {
    self = new LoneNode(temp);
    self.home().install(identity(), credentials());
    Swarm.tell(self.home().directory(), Role.WORKER);
    renewal =
        new Renewal(
            self.runtime(),
            (manager, identity, key) -> refusedAtLast(),
            (grant, credentials) -> {},
            new Random(1));
  }

  @AfterEach
  void end() {
    renewal.close();
    self.close();
  }

  private static NodeIdentity identity() {
    return Identities.MANAGER.withManagers(List.of(new ManagerAddress(OTHER, "192.0.2.2:2377")));
  }

  private static NodeCredentials credentials() throws GeneralSecurityException {
    return credentials(CertificateAuthority.DEFAULT_NODE_LIFETIME);
  }

  private static NodeCredentials credentials(Duration lifetime) throws GeneralSecurityException {
    CertificateAuthority authority = CertificateAuthority.create(InstantSource.system());
    NodeKey key = NodeKey.generate();
    String signed =
        authority.sign(key.request(), new Identity(SELF, Role.MANAGER, CLUSTER), lifetime);
    return new NodeCredentials(signed, key.pem(), authority.root().pem());
  }

  private JoinOutcome<RenewGrant> refusedAtLast() {
    if (asked.incrementAndGet() == 1) {
      throw new NoClassDefFoundError("for this test");
    }
    return new JoinOutcome.Unanswered<>("not now");
  }

  @Test
  void an_error_is_not_the_end_of_it() {
    renewal.start();
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(asked).hasValueGreaterThan(1));
  }

  @Test
  void only_a_manager_with_nothing_to_renew_polls_once_a_second() throws Exception {
    asked.set(1);
    NodeIdentity seated = identity().withSeat(new RaftSeat(SELF + ".1", List.of()));
    self.home().save(identity().withRole(Role.WORKER, Optional.empty()));
    renewal.look();
    assertThat(renewal.pauseMillis()).as("a worker").isEqualTo(250);

    self.home().save(seated);
    Swarm.tell(self.home().directory(), Role.MANAGER);
    renewal.look();
    assertThat(renewal.pauseMillis()).isEqualTo(1_000);

    Swarm.tell(self.home().directory(), Role.WORKER);
    renewal.look();
    assertThat(renewal.pauseMillis()).as("while it is demoted").isEqualTo(250);
  }

  /** {@code swarm leave --force; swarm init --cert-expiry 1h} takes less than a second. */
  @Test
  void a_swarm_that_is_entered_between_two_polls_is_renewed_by_its_own_certificate()
      throws Exception {
    AtomicLong nanos = new AtomicLong();
    asked.set(1);
    renewal =
        new Renewal(
            self.runtime(),
            (manager, identity, key) -> refusedAtLast(),
            (grant, held) -> {},
            new Random(1),
            nanos::get);
    Swarm.tell(self.home().directory(), Role.MANAGER);
    renewal.look();

    self.home().wipe();
    self.home()
        .install(
            identity().withNodeId(new NodeId("n".repeat(25))), credentials(Duration.ofHours(1)));
    renewal.look();
    assertThat(asked).hasValue(1);

    nanos.set(Duration.ofMinutes(50).toNanos());
    renewal.look();
    assertThat(asked).hasValue(2);
  }

  @Test
  void in_a_root_rotation_a_worker_asks_the_managers_that_its_agent_knows() throws Exception {
    self.home().save(identity().withRole(Role.WORKER, Optional.empty()));
    Path told = ToldRole.file(self.home().directory());
    ManagerAddress today = new ManagerAddress(new NodeId("c".repeat(25)), "192.0.2.3:2377");
    Files.write(
        told.resolveSibling(AgentDirectory.MANAGERS),
        SummedJson.toBytes(new AgentDirectory.KeptManagers(2, List.of(today))));
    List<NodeId> tried = new ArrayList<>();
    Renewal.Issuer nobody =
        (manager, identity, key) -> {
          tried.add(manager.nodeId());
          return new JoinOutcome.Unanswered<>("not now");
        };
    renewal = new Renewal(self.runtime(), nobody, (grant, held) -> {}, new Random(1), () -> 0);

    Optional<String> own = self.home().credentials().map(NodeCredentials::trust);
    Files.write(told, EngineJson.log().toJsonBytes(new ToldRole(1, Role.WORKER, own)));
    renewal.look();
    assertThat(tried).as("for what it has").isEmpty();

    Files.write(
        told, EngineJson.log().toJsonBytes(new ToldRole(1, Role.WORKER, Optional.of("next"))));
    renewal.look();
    renewal.look();
    assertThat(tried).containsExactly(today.nodeId(), OTHER);
  }

  @Test
  void a_worker_that_goes_back_to_an_earlier_epoch_does_not_renew_in_the_later_one()
      throws Exception {
    NodeIdentity worker = identity().withRole(Role.WORKER, Optional.empty());
    Epoch later = new Epoch(worker.epoch().count() + 1, "later");
    Files.write(
        ToldRole.file(self.home().directory()).resolveSibling(AgentDirectory.FENCE),
        SummedJson.toBytes(
            new AgentDirectory.KeptFence(2, new Fence(CLUSTER, later.count(), 1, 1))));
    self.home().save(worker.withEpoch(later));
    renewal.look();

    self.home().save(worker);
    renewal.look();

    assertThat(asked).hasValue(0);
  }

  @Test
  void a_manager_follows_no_root_rotation_that_its_own_log_does_not_have() throws Exception {
    self.home().save(identity().withSeat(new RaftSeat(SELF + ".1", List.of())));
    Files.write(
        ToldRole.file(self.home().directory()),
        EngineJson.log().toJsonBytes(new ToldRole(1, Role.MANAGER, Optional.of("next"))));

    renewal.look();

    assertThat(asked).hasValue(0);
  }

  @Test
  void nor_does_it_take_another_root_when_it_renews_for_another_reason() throws Exception {
    NodeIdentity seated = identity().withSeat(new RaftSeat(SELF + ".1", List.of()));
    self.home().save(seated);
    NodeCredentials next = credentials();
    RenewGrant grant =
        new RenewGrant(
            Role.MANAGER,
            next.certificate(),
            next.root(),
            seated.epoch(),
            List.of(),
            seated.seat());
    Renewal.Issuer rotating =
        (manager, identity, key) -> {
          asked.incrementAndGet();
          return new JoinOutcome.Granted<>(grant, NodeCertificate.of(next));
        };
    List<RenewGrant> taken = new ArrayList<>();
    renewal =
        new Renewal(self.runtime(), rotating, (given, held) -> taken.add(given), new Random(1));

    renewal.look();

    assertThat(asked).hasValue(1);
    assertThat(taken).isEmpty();
  }

  /** It was being demoted, and the entry that makes it a manager again is not written yet. */
  @Test
  void who_makes_the_swarm_anew_asks_for_no_role_before_that_is_done() throws Exception {
    asked.set(1);
    self.home().save(identity().withStage(Stage.FORCING));
    renewal.look();
    assertThat(asked).as("while it forces").hasValue(1);

    self.home().save(identity());
    renewal.look();
    assertThat(asked).hasValue(2);
  }
}
