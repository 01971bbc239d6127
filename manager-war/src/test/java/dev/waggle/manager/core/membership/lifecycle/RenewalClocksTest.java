package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.LIFETIME;
import static dev.waggle.manager.core.membership.lifecycle.Members.ROOT;
import static dev.waggle.manager.core.membership.lifecycle.Members.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.protocol.Epoch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a worker's certificate renewal with clocks that are wrong, stop or jump. */
class RenewalClocksTest {
  private final NodeHarness node = new NodeHarness(WORKER);
  private Duration leaderIsFast = Duration.ZERO;
  private Epoch leads = WORKER.epoch();

  @BeforeEach
  void a_worker_with_a_new_certificate() {
    node.on(
        NextCertificate.class,
        _ -> Members.issued(WORKER.withEpoch(leads), now().plus(leaderIsFast), ROOT));
    node.start();
  }

  private Instant now() {
    return node.facts.now;
  }

  private Validity held() {
    return Members.validity(node.facts.credentials);
  }

  private int asked() {
    return node.jobs(NextCertificate.class).size();
  }

  private void moveWallClock(Duration by) {
    node.facts.now = now().plus(by);
  }

  @Test
  void a_machine_that_sleeps_renews_by_the_wall_clock() {
    for (int day = 0; day < 365; day++) {
      moveWallClock(Duration.ofHours(23));
      node.jump(Duration.ofHours(1));
      assertThat(held().until()).as("day %d", day).isAfter(now());
    }
    assertThat(asked()).isBetween(5, 9);
  }

  @Test
  void a_wall_clock_that_is_wrong_costs_one_renewal_an_hour() {
    moveWallClock(Duration.ofDays(1000));
    leaderIsFast = Duration.ofDays(-1000);
    for (int minute = 0; minute < 180; minute++) {
      node.jump(Duration.ofMinutes(1));
    }
    assertThat(asked()).isEqualTo(3);
  }

  @Test
  void a_wall_clock_that_stands_still_does_not_hold_up_the_renewal() {
    Duration age = LIFETIME.multipliedBy(4).dividedBy(5);
    moveWallClock(age.negated());
    node.jump(age);

    assertThat(asked()).isOne();
  }

  /** All machines' clocks jump together, so the leader issues certificates dated in the future. */
  @Test
  void a_clock_that_was_a_year_ahead_for_a_moment_leaves_no_certificate_from_the_future() {
    moveWallClock(Duration.ofDays(365));
    node.pass(1);
    moveWallClock(Duration.ofDays(-365));
    assertThat(held().from()).isAfter(now());

    node.pass(1);
    assertThat(now()).isBetween(held().from(), held().until());
  }

  @Test
  void a_certificate_that_is_not_valid_yet_does_not_replace_the_one_that_is() {
    Validity good = held();
    leaderIsFast = Duration.ofDays(3);
    node.jump(Duration.ofDays(75));
    assertThat(asked()).isOne();
    assertThat(held()).isEqualTo(good);

    leaderIsFast = Duration.ZERO;
    node.jump(Duration.ofHours(1));
    assertThat(held().until()).isAfter(now().plus(Duration.ofDays(89)));
  }

  @Test
  void nor_does_one_that_no_manager_takes() {
    Validity good = held();
    node.on(TryCertificate.class, _ -> false);
    node.jump(Duration.ofDays(75));
    assertThat(asked()).isOne();
    assertThat(held()).isEqualTo(good);

    node.on(TryCertificate.class, _ -> true);
    node.jump(Duration.ofHours(1));
    assertThat(held()).isNotEqualTo(good);
  }

  /** With an expired certificate, the agent cannot check whether its old epoch has a leader. */
  @Test
  void one_whose_certificate_has_expired_goes_over_to_the_swarm_that_was_recreated() {
    node.on(AgentFence.class, _ -> Members.fence(1));
    leads = new Epoch(2, "def");
    moveWallClock(LIFETIME.plusDays(1));
    node.pass(1);
    assertThat(held().until()).as("its own managers may be about to start").isBefore(now());

    node.jump(Duration.ofMinutes(1));
    assertThat(held().until()).isAfter(now());
  }

  @Test
  void but_not_to_a_restore_that_it_has_refused() {
    node.on(AgentFence.class, _ -> Members.fence(1));
    node.on(
        ReadAgentReport.class,
        _ ->
            new AgentReport(
                Members.fence(1), List.of(), Optional.empty(), List.of(2L), false, false));
    leads = new Epoch(2, "def");
    moveWallClock(LIFETIME.plusDays(1));

    node.pass(120);

    assertThat(node.self().epoch()).isEqualTo(WORKER.epoch());
    assertThat(node.info().error()).contains("certificate has expired");
  }
}
