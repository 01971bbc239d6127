package dev.waggle.manager.core.commands.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.TestContext;
import dev.waggle.manager.core.deciders.reap.SessionExpiry;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.protocol.Epoch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionCommandsTest {
  private static final Requester ROOT = new Requester("uid 0 @ n1", Optional.empty());
  private static final Duration HOUR = Duration.ofHours(1);

  private final TestContext context = Clusters.at(0);
  private ClusterState state = Clusters.clusterWith(Clusters.cluster());

  private static ConsoleSessionId id(String name) {
    return new ConsoleSessionId(Clusters.id(name));
  }

  private static Requester requester(String name) {
    return new Requester(name + " @ host1", Optional.of(id(name)));
  }

  private Transaction store(SessionChange change) {
    Draft draft = new Draft(state);
    SessionCommands.of(change).decide(draft, context).orThrow();
    state = Clusters.committed(draft, context);
    return draft.toTransaction(1, context.clusterMillis());
  }

  private Transaction link(String name, ConsoleRole role, Duration lifetime, Requester requester) {
    return store(
        new SessionChange.Link(
            id(name), new LinkTerms(name, role, lifetime), "code of " + name, requester));
  }

  private Transaction open(String name, String proof) {
    return store(new SessionChange.Open(id(name), proof, name + " @ host1"));
  }

  private void session(String name, ConsoleRole role) {
    link(name, role, HOUR, ROOT);
    open(name, "proof of " + name);
  }

  private List<String> names() {
    return state.consoleSessions().stream().map(ConsoleSession::name).sorted().toList();
  }

  @Test
  void a_link_opens_once_in_one_change_and_only_the_winner_may_repeat_that() {
    assertThat(link("anna", ConsoleRole.VIEWER, HOUR, ROOT).changes())
        .allMatch(change -> change.by().equals(Optional.of("uid 0 @ n1")));
    assertThat(open("anna", "first").changes())
        .singleElement()
        .extracting(Change::by)
        .isEqualTo(Optional.of("anna @ host1"));

    assertThatThrownBy(() -> open("anna", "second")).hasMessageContaining("has been used");
    assertThat(open("anna", "first").changes()).isEmpty();
    assertThat(link("anna", ConsoleRole.VIEWER, HOUR, ROOT).changes()).isEmpty();
  }

  @Test
  void
      a_link_expires_after_ten_minutes_and_a_session_after_its_lifetime_by_deadlines_in_the_state() {
    link("late", ConsoleRole.VIEWER, HOUR, ROOT);
    session("anna", ConsoleRole.VIEWER);
    assertThat(Clusters.nextMillis(state, 0)).isEqualTo(600_000);
    assertThat(Clusters.nextMillis(state, 600_000)).isEqualTo(3_600_000);

    assertThat(namesAfterRoundAt(599_999)).containsExactly("anna", "late");
    context.advanceTo(600_000);
    assertThatThrownBy(() -> open("late", "proof")).hasMessageContaining("has expired");
    assertThat(namesAfterRoundAt(600_000)).containsExactly("anna");
    assertThat(namesAfterRoundAt(3_600_000)).isEmpty();
  }

  private List<String> namesAfterRoundAt(long millis) {
    context.advanceTo(millis);
    state = Clusters.committed(Clusters.decided(new SessionExpiry(), state, context), context);
    return names();
  }

  @Test
  void an_administrator_cannot_renew_itself_and_only_a_viewers_link_outlasts_it() {
    session("anna", ConsoleRole.ADMINISTRATOR);
    context.advanceTo(1_000_000);
    link("again", ConsoleRole.ADMINISTRATOR, Duration.ofHours(24), requester("anna"));
    link("wall", ConsoleRole.VIEWER, Duration.ofDays(30), requester("anna"));
    link("bob", ConsoleRole.OPERATOR, Duration.ofDays(30), requester("anna"));
    assertThat(state.consoleSessions().get(id("bob")).orElseThrow().lifetime())
        .isEqualTo(Duration.ofSeconds(2_600));

    assertThat(state.consoleSessions().get(id("again")).orElseThrow().lifetime())
        .isEqualTo(Duration.ofSeconds(2_600));
    assertThat(state.consoleSessions().get(id("wall")).orElseThrow().lifetime())
        .isEqualTo(Duration.ofDays(30));
  }

  @Test
  void only_a_valid_administrator_makes_links_or_ends_sessions_of_others() {
    session("anna", ConsoleRole.ADMINISTRATOR);
    session("bob", ConsoleRole.OPERATOR);
    link("unopened", ConsoleRole.ADMINISTRATOR, HOUR, ROOT);
    for (String who : List.of("bob", "unopened", "gone")) {
      assertThatThrownBy(() -> link("x", ConsoleRole.VIEWER, HOUR, requester(who)))
          .hasMessageContaining("no valid session");
      assertThatThrownBy(
              () -> store(new SessionChange.End(Optional.of(id("anna")), requester(who))))
          .hasMessageContaining("no valid session");
      assertThatThrownBy(() -> store(new SessionChange.End(Optional.empty(), requester(who))))
          .hasMessageContaining("no valid session");
    }
    store(new SessionChange.End(Optional.of(id("bob")), requester("bob")));
    assertThat(names()).containsExactly("anna", "unopened");
    store(new SessionChange.End(Optional.empty(), requester("anna")));
    assertThat(names()).isEmpty();
  }

  @Test
  void the_number_is_limited_and_expired_ones_make_room() {
    for (int i = 0; i < SessionCommands.MAX_SESSIONS; i++) {
      link("p" + i + "x", ConsoleRole.VIEWER, HOUR, ROOT);
    }
    assertThatThrownBy(() -> link("more", ConsoleRole.VIEWER, HOUR, ROOT))
        .hasMessageContaining("there are 200");
    context.advanceTo(600_000);
    link("more", ConsoleRole.VIEWER, HOUR, ROOT);
    assertThat(names()).containsExactly("more");
  }

  @Test
  void the_history_tells_who_made_a_link_and_no_hash() {
    ClusterState before = state;
    Applied applied =
        StateReducer.apply(
            before, before.appliedIndex() + 1, 1, link("anna", ConsoleRole.OPERATOR, HOUR, ROOT));
    HistoryLine line = new HistoryLine(new ClusterId(Clusters.id("swarm")), new Epoch(1, "a"));

    assertThat(HistoryRows.of(line, applied, Instant.EPOCH))
        .singleElement()
        .asString()
        .contains("uid 0 @ n1", "session", "anna", "operator until 2026-11-24T08:00:00Z")
        .doesNotContain("code of");
  }

  @ParameterizedTest
  @CsvSource({
    "uid 0,  viewer,        PT1H,   invalid Name",
    "'',     viewer,        PT1H,   invalid Name",
    "anna,   root,          PT1H,   invalid Role",
    "anna,   viewer,        PT0S,   between 1 second and 30 days",
    "anna,   viewer,        PT-1H,  between 1 second and 30 days",
    "anna,   operator,      P30DT1S, between 1 second and 30 days",
    "anna,   administrator, PT24H1S, 24 hours at most",
  })
  void bad_terms_are_refused(String name, String role, Duration lifetime, String message) {
    LinkRequest request =
        new LinkRequest(Optional.of(name), Optional.of(role), Optional.of(lifetime));
    assertThatThrownBy(() -> LinkTerms.of(request).orThrow()).hasMessageContaining(message);
  }
}
