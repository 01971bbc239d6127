package dev.waggle.agent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.session.SessionAction.Await;
import dev.waggle.agent.core.session.SessionAction.Connect;
import dev.waggle.agent.core.session.SessionAction.Nothing;
import dev.waggle.agent.core.session.SessionAction.SendHeartbeat;
import dev.waggle.agent.core.session.SessionStepper.Ending;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Covers each row of {@link SessionStepper}'s table. The fake jitter picks the longest pause. */
class SessionStepperTest {
  private static final NodeId SELF = new NodeId("s".repeat(25));
  private static final ManagerAddress MANAGER =
      new ManagerAddress(new NodeId("m".repeat(25)), "m:2377");
  private static final ManagerAddress LEADER =
      new ManagerAddress(new NodeId("l".repeat(25)), "l:2377");
  private static final Duration PERIOD = Duration.ofMillis(700);
  private static final Await ANSWER = new Await(Long.MAX_VALUE);

  private final SessionStepper stepper = new SessionStepper((_, to) -> to - 1);
  private long now = 5_000;

  private void connect() {
    assertThat(stepper.next(now)).isEqualTo(new Connect());
    assertThat(stepper.pick(List.of(MANAGER), SELF)).isPresent();
  }

  private void open() {
    connect();
    stepper.onOpened(PERIOD, now);
  }

  /** Returns the delay before the next attempt, and advances the clock by it. */
  private long pause() {
    if (stepper.next(now) instanceof Await pause) {
      now += pause.millis();
      return pause.millis();
    }
    throw new AssertionError("no pause");
  }

  @ParameterizedTest
  @CsvSource({"200, 100", "1000, 5000", "5000, 8000"})
  void the_agents_of_a_large_swarm_spread_their_attempts(int nodes, long longest) {
    open();
    stepper.setSwarmSize(nodes);
    stepper.onEnded(Ending.BROKEN, now);

    assertThat(pause()).isEqualTo(longest);
  }

  @Test
  void one_manager_is_asked_at_a_time() {
    connect();
    assertThat(stepper.next(now)).isEqualTo(ANSWER);
  }

  @Test
  void pauses_grow_while_no_session_comes_about_and_are_short_after_one() {
    List<Long> pauses = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      connect();
      stepper.onEnded(Ending.NO_SESSION, now);
      pauses.add(pause());
    }
    assertThat(pauses).containsExactly(200L, 400L, 800L, 1_000L, 1_000L);
    open();
    stepper.onEnded(Ending.ENDED, now);
    assertThat(pause()).isEqualTo(100);
  }

  @Test
  void the_leader_that_a_redirect_names_is_asked_at_once() {
    connect();
    stepper.onRedirect(LEADER);
    assertThat(stepper.next(now)).isEqualTo(new Connect());
    assertThat(stepper.pick(List.of(MANAGER), SELF)).contains(new LeaderRoute(LEADER, false));
  }

  @Test
  void a_heartbeat_is_sent_at_once_and_then_a_period_after_the_last_one_ended() {
    open();
    assertThat(stepper.next(now)).isEqualTo(new SendHeartbeat());
    assertThat(stepper.next(now + 10_000)).isEqualTo(ANSWER);
    stepper.heartbeatDone(now);
    assertThat(stepper.next(now)).isEqualTo(new Await(PERIOD.toMillis()));
    assertThat(stepper.next(now + PERIOD.toMillis())).isEqualTo(new SendHeartbeat());
  }

  @Test
  void news_are_told_soon_after_the_heartbeat_that_is_under_way_and_only_once() {
    open();
    assertThat(stepper.next(now)).isEqualTo(new SendHeartbeat());
    stepper.requestUrgentHeartbeat();
    stepper.heartbeatDone(now);

    assertThat(pause()).isEqualTo(50);
    assertThat(stepper.next(now)).isEqualTo(new SendHeartbeat());
    stepper.heartbeatDone(now);
    assertThat(pause()).isEqualTo(PERIOD.toMillis());
  }

  @Test
  void a_heartbeat_without_an_answer_does_not_delay_the_next_session() {
    open();
    assertThat(stepper.next(now)).isEqualTo(new SendHeartbeat());
    stepper.onEnded(Ending.BROKEN, now);
    pause();
    connect();
  }

  @Test
  void a_manager_whose_session_broke_is_asked_last_and_one_that_ended_it_first() {
    open();
    stepper.onEnded(Ending.ENDED, now);
    assertThat(stepper.pick(List.of(LEADER, MANAGER), SELF))
        .contains(new LeaderRoute(MANAGER, false));
    stepper.onOpened(PERIOD, now);
    stepper.onEnded(Ending.BROKEN, now);
    assertThat(stepper.pick(List.of(MANAGER, LEADER), SELF))
        .contains(new LeaderRoute(LEADER, false));
  }

  @Test
  void six_attempts_in_a_row_without_a_session_say_that_all_managers_are_gone() {
    for (int i = 0; i < 6; i++) {
      assertThat(stepper.managersAreGone()).isFalse();
      connect();
      stepper.onEnded(Ending.NO_SESSION, now);
      pause();
    }
    assertThat(stepper.managersAreGone()).isTrue();
    connect();
    stepper.onRedirect(LEADER);
    assertThat(stepper.managersAreGone()).isFalse();
  }

  /** Otherwise an agent that stops during this session would send no stop notice. */
  @Test
  void with_a_session_the_managers_are_not_gone() {
    for (int i = 0; i < 6; i++) {
      connect();
      stepper.onEnded(Ending.NO_SESSION, now);
      pause();
    }
    open();
    assertThat(stepper.managersAreGone()).isFalse();
  }

  @Test
  void a_node_that_was_removed_asks_for_no_session_any_more() {
    open();
    stepper.onEnded(Ending.REMOVED, now);
    assertThat(stepper.next(now + 10_000)).isEqualTo(new Nothing());
  }

  @Test
  void what_is_told_after_the_close_opens_nothing() {
    connect();
    stepper.close();
    stepper.onOpened(PERIOD, now);
    assertThat(stepper.next(now)).isEqualTo(new Nothing());
    stepper.onEnded(Ending.ENDED, now);
    assertThat(stepper.next(now + 10_000)).isEqualTo(new Nothing());
  }

  @Test
  void without_managers_there_is_nobody_to_ask() {
    assertThat(stepper.pick(List.of(), SELF)).isEqualTo(Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({
    "200, 700, 700",
    "1000, 700, 600",
    "1000, 30, 0",
    "1000, 950, 950",
    "1000, 3000, 3000"
  })
  void a_keep_alive_draws_the_heartbeats_of_a_large_swarm_towards_it(
      int nodes, long due, long then) {
    connect();
    stepper.onOpened(Duration.ofMillis(due), now);
    stepper.heartbeatDone(now);

    stepper.onKeepAlive(nodes, now);

    assertThat(stepper.next(now)).isEqualTo(then == 0 ? new SendHeartbeat() : new Await(then));
  }

  @ParameterizedTest
  @CsvSource({"200, 0", "1000, 79999"})
  void in_a_large_swarm_the_heartbeat_stream_waits_until_all_are_back(int nodes, long millis) {
    stepper.setSwarmSize(nodes);
    open();
    assertThat(stepper.mayStream(now + millis - 1)).isFalse();
    assertThat(stepper.mayStream(now + millis)).isTrue();
  }

  @Test
  void a_crowded_leader_is_asked_again_before_a_relay() {
    stepper.setSwarmSize(1_000);
    connect();
    stepper.onRedirect(LEADER);
    List<Boolean> relays = new ArrayList<>();
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(stepper.next(now)).isEqualTo(new Connect());
      relays.add(stepper.pick(List.of(MANAGER, LEADER), SELF).orElseThrow().relay());
      stepper.onEnded(Ending.NO_SESSION, now);
      pause();
    }

    assertThat(relays).containsExactly(false, false, true);
  }
}
