package dev.waggle.it.linear;

import static dev.waggle.it.linear.Request.list;
import static dev.waggle.it.linear.Request.read;
import static dev.waggle.it.linear.Request.remove;
import static dev.waggle.it.linear.Request.update;
import static dev.waggle.it.linear.Response.created;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.linear.Linearizability.Anomaly;
import dev.waggle.it.linear.Response.Outcome;
import dev.waggle.it.linear.Response.Shown;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each history begins with the config {@code a}: id {@code A}, version 10, value 1. */
class LinearizabilityTest {
  private static final Response OK = Response.of(Outcome.OK);
  private static final Response MISSING = Response.of(Outcome.MISSING);
  private static final Response CONFLICT = Response.of(Outcome.CONFLICT);
  private static final Response FAILED = Response.of(Outcome.FAILED);
  private static final Response UNKNOWN = Response.of(Outcome.UNKNOWN);
  private static final Shown FIRST = new Shown("a", "A", 10, 1);
  private static final Shown SECOND = new Shown("a", "A", 11, 2);

  private final List<Call> history = new ArrayList<>();

  @BeforeEach
  void a_config_is_created_and_read() {
    then(Request.create("a", 1), created("A"));
    then(read("a"), shows(FIRST));
  }

  private static Response shows(Shown... configs) {
    return Response.showing(List.of(configs));
  }

  /** Adds a call that follows all earlier ones, except those added by {@link #throughout}. */
  private void then(Request request, Response response) {
    long began = 10L * history.size();
    history.add(new Call(0, 1, 0, began, began + 1, request, response));
  }

  /** Adds a call that overlaps all later ones. */
  private void throughout(Request request, Response response) {
    history.add(new Call(1, 1, 0, 10L * history.size(), 10_000, request, response));
  }

  /** Asserts that the history is linearizable so far, but not with this call added. */
  private void cannotFollow(Request request, Response response) {
    assertLinearizable();
    then(request, response);
    assertThat(Linearizability.anomalies(history)).singleElement().matches(Anomaly::proven);
    history.removeLast();
  }

  private void assertLinearizable() {
    assertThat(Linearizability.anomalies(history)).isEmpty();
  }

  @Test
  void a_read_after_an_acknowledged_write_shows_it() {
    then(update("a", 10, 2), OK);
    cannotFollow(read("a"), shows(FIRST));
    cannotFollow(list(), shows(FIRST));
    cannotFollow(read("a"), MISSING);
    then(read("a"), shows(SECOND));
    assertLinearizable();
  }

  @Test
  void reads_during_a_write_never_go_back() {
    throughout(update("a", 10, 2), OK);
    then(read("a"), shows(FIRST));
    then(read("a"), shows(SECOND));
    cannotFollow(read("a"), shows(FIRST));
  }

  @Test
  void of_two_updates_of_one_version_one_wins() {
    throughout(update("a", 10, 2), OK);
    then(update("a", 10, 3), CONFLICT);
    cannotFollow(update("a", 10, 4), OK);
  }

  @Test
  void a_refusal_needs_its_reason() {
    cannotFollow(update("a", 10, 2), CONFLICT);
    cannotFollow(update("a", 10, 2), MISSING);
    cannotFollow(remove("a", "A"), MISSING);
    cannotFollow(Request.create("b", 2), Response.of(Outcome.EXISTS));
    cannotFollow(Request.create("a", 2), created("B"));
    cannotFollow(remove("a", "B"), OK);
  }

  @Test
  void a_write_that_failed_has_no_effect() {
    then(update("a", 10, 2), FAILED);
    cannotFollow(read("a"), shows(SECOND));
  }

  @Test
  void a_write_of_unknown_outcome_takes_effect_late_or_never_but_is_not_undone() {
    then(update("a", 10, 2), UNKNOWN);
    then(read("a"), shows(FIRST));
    then(read("a"), shows(SECOND));
    cannotFollow(read("a"), shows(FIRST));
  }

  @Test
  void a_write_of_unknown_outcome_takes_no_effect_before_it_began() {
    then(read("a"), shows(SECOND));
    then(update("a", 10, 2), UNKNOWN);
    assertThat(Linearizability.anomalies(history)).hasSize(1);
  }

  @Test
  void a_write_of_unknown_outcome_takes_effect_once() {
    then(Request.create("b", 2), UNKNOWN);
    then(read("b"), shows(new Shown("b", "B", 11, 2)));
    then(remove("b", "B"), OK);
    cannotFollow(read("b"), shows(new Shown("b", "C", 13, 2)));
  }

  @Test
  void writes_of_unknown_outcome_excuse_no_lost_write() {
    then(remove("a", "A"), UNKNOWN);
    then(update("a", 10, 2), UNKNOWN);
    then(Request.create("a", 3), created("B"));
    cannotFollow(read("a"), MISSING);
    cannotFollow(read("a"), shows(new Shown("a", "B", 12, 2)));
  }

  @Test
  void a_list_is_of_one_moment_and_complete() {
    then(update("a", 10, 2), OK);
    then(Request.create("b", 3), created("B"));
    Shown other = new Shown("b", "B", 12, 3);
    cannotFollow(list(), shows(SECOND));
    cannotFollow(list(), shows(SECOND, other, other));
    cannotFollow(read("a"), shows(other));
    history.add(new Call(1, 1, 0, 0, 10_000, list(), shows(FIRST, other)));
    assertThat(Linearizability.anomalies(history)).hasSize(1);
  }

  @Test
  void ids_stay_and_versions_grow_with_each_write_and_only_then() {
    cannotFollow(read("a"), shows(new Shown("a", "A", 11, 1)));
    cannotFollow(read("a"), shows(new Shown("a", "B", 10, 1)));
    then(remove("a", "A"), OK);
    then(Request.create("a", 2), created("B"));
    cannotFollow(read("a"), shows(new Shown("a", "B", 10, 2)));
    cannotFollow(read("a"), shows(new Shown("a", "C", 12, 2)));
  }

  @Test
  void an_anomaly_names_the_call_that_does_not_fit() {
    then(read("a"), MISSING);
    assertThat(Linearizability.anomalies(history).getFirst().explanation())
        .contains("2 of 3 calls", history.get(2).toString());
  }

  @Test
  void a_search_that_gives_up_accepts_nothing() {
    assertThat(Linearizability.anomalies(history, 0)).singleElement().matches(a -> !a.proven());
  }
}
