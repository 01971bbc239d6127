package dev.waggle.it.linear;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.linear.Linearizability.Anomaly;
import dev.waggle.it.linear.Response.Outcome;
import dev.waggle.testing.SeedShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(SeedShare.TAG)
class LinearizabilityPropertyTest {
  @Test
  void a_correct_server_passes_and_fails_with_one_stale_read() {
    for (long seed : SeedShare.current().of(0, 80).toArray()) {
      Random random = new Random(seed);
      List<Call> history = Histories.correct(random, 300, 1 + random.nextInt(8));
      assertThat(Linearizability.anomalies(history)).as("seed %d", seed).isEmpty();
      assertThat(
              Linearizability.anomalies(StaleRead.plant(history, random).orElseThrow().history()))
          .as("seed %d", seed)
          .singleElement()
          .matches(Anomaly::proven);
    }
  }

  @Test
  void the_search_agrees_with_trying_every_order() {
    List<Boolean> verdicts = new ArrayList<>();
    // One seed cannot give both verdicts.
    SeedShare share = SeedShare.current().isMany() ? SeedShare.current() : SeedShare.FEW;
    for (long seed : share.of(0, 4000).toArray()) {
      Random random = new Random(seed);
      List<Call> history = withOneCallMoved(Histories.correct(random, 14, 2), random);
      List<Call> possible = history.stream().filter(c -> c.outcome() != Outcome.FAILED).toList();
      boolean linearizable = someOrderFits(ConfigModel.EMPTY, possible);
      assertThat(Linearizability.anomalies(history).isEmpty())
          .as("seed %d", seed)
          .isEqualTo(linearizable);
      verdicts.add(linearizable);
    }
    assertThat(verdicts).contains(true, false);
  }

  private static List<Call> withOneCallMoved(List<Call> history, Random random) {
    List<Call> moved = new ArrayList<>(history);
    Call call = moved.remove(random.nextInt(moved.size()));
    long began = random.nextInt(150);
    moved.add(new Call(0, 1, 0, began, began + 10, call.request(), call.response()));
    return moved;
  }

  /** Checks linearizability by brute force. An unanswered call without effect is ordered last. */
  private static boolean someOrderFits(ConfigModel state, List<Call> left) {
    for (Call call : left) {
      boolean late =
          left.stream().anyMatch(c -> c.outcome() != Outcome.UNKNOWN && c.ended() < call.began());
      Optional<ConfigModel> next =
          late ? Optional.empty() : state.step(call.request(), call.response());
      List<Call> rest = new ArrayList<>(left);
      rest.remove(call);
      if (next.isPresent() && someOrderFits(next.get(), rest)) {
        return true;
      }
    }
    return left.isEmpty();
  }
}
