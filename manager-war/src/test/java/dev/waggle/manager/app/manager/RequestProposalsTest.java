package dev.waggle.manager.app.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RequestProposalsTest {
  private static final long INDEX = 7;
  private static final ClusterState STATE =
      StateReducer.apply(
              ClusterState.empty(), INDEX, 1, new Transaction(1, 0, List.of(), List.of()))
          .state();

  private final List<Long> shown = new ArrayList<>();
  private final List<ForwardedRequest> sent = new ArrayList<>();

  @Test
  void what_a_follower_knows_is_told_with_its_index_to_who_asks_for_it() {
    ClusterState known = request(true).read();

    assertThat(known.appliedIndex()).isEqualTo(INDEX);
    assertThat(shown).containsExactly(INDEX);
  }

  @Test
  void nobody_else_is_told_anything_without_a_leader() {
    RequestProposals reads = request(false);

    assertThatThrownBy(reads::read).isInstanceOf(RejectedException.class);
    assertThat(reads.stale().appliedIndex()).isEqualTo(INDEX);
    assertThat(shown).isEmpty();
  }

  @Test
  void each_write_has_an_id_of_its_own_and_is_the_callers() {
    List<String> callers = new ArrayList<>();
    RequestProposals request =
        new RequestProposals(
            new Follower(),
            new RequestProposals.Facts(
                Optional.of("r1 repeated"),
                Optional.of("uid 0 @ node1"),
                Optional.empty(),
                Optional.empty(),
                false),
            shown::add);

    for (int write = 0; write < 2; write++) {
      assertThatThrownBy(() -> request.submit(new Named(callers::add)))
          .isInstanceOf(RejectedException.class);
    }

    assertThat(sent)
        .containsExactly(new ForwardedRequest("r1", true), new ForwardedRequest("r1-1", true));
    assertThat(callers).containsExactly("uid 0 @ node1", "uid 0 @ node1");
  }

  /** A command that reports the caller it is attributed to. */
  private record Named(Consumer<String> callers) implements Command<String> {
    @Override
    public Verdict<String> decide(Draft draft, DecisionContext context) {
      return Verdict.accepted("done");
    }

    @Override
    public Command<String> by(String who) {
      callers.accept(who);
      return this;
    }
  }

  private RequestProposals request(boolean stale) {
    return new RequestProposals(
        new Follower(),
        new RequestProposals.Facts(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), stale),
        shown::add);
  }

  /** A manager that does not lead. */
  private final class Follower implements RequestProposals.Manager {
    @Override
    public <R> R submit(Command<R> command, Optional<ForwardedRequest> forwarded) {
      forwarded.ifPresent(sent::add);
      throw new RejectedException(LeaderErrors.NO_LEADER);
    }

    @Override
    public <R> R submit(Command<R> command) {
      throw new RejectedException(LeaderErrors.NO_LEADER);
    }

    @Override
    public ClusterState read() {
      throw new RejectedException(LeaderErrors.NO_LEADER);
    }

    @Override
    public ClusterState stale() {
      return STATE;
    }
  }
}
