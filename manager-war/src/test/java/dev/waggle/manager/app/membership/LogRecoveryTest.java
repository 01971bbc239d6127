package dev.waggle.manager.app.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Listeners;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.dispatch.RaftSeat.Voter;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.app.Identities;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.node.NodeCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRecoveryTest {
  private static final Voter ME = new Voter("a.1", "127.0.0.1:2378");
  private static final Voter OTHER = new Voter("b.2", "127.0.0.1:2388");
  private static final Voter THIRD = new Voter("c.3", "127.0.0.1:2398");
  private static final RaftSeat GRANTED = new RaftSeat("a.4", List.of(OTHER, THIRD));

  @TempDir private Path temp;
  private NodeHome home;
  private final List<NodeIdentity> opened = new ArrayList<>();
  private final List<String> shown = new ArrayList<>();
  private final Deque<Optional<RaftSeat>> answers = new ArrayDeque<>();
  private boolean tellsOthers;
  private int asides;
  private boolean othersAreBusy;
  private LogRecovery readmission;

  @BeforeEach
  void prepare() throws IOException {
    home = NodeHome.open(temp.resolve("data"), false);
    readmission =
        new LogRecovery(
            home,
            new Parts(),
            Others::new,
            failure -> shown.add(failure.getMessage()),
            () -> Instant.EPOCH.plusSeconds(asides++),
            this::pause);
  }

  private final class Others implements LogRecovery.Leader {
    @Override
    public Optional<RaftSeat> again(NodeIdentity self) {
      return answers.isEmpty() ? Optional.empty() : answers.pop();
    }
  }

  private final class Parts implements LogRecovery.Parts {
    @Override
    public void open(NodeIdentity identity) {
      openParts(identity);
    }

    @Override
    public void awaitLog(NodeIdentity identity, String why) {
      tellsOthers = true;
    }

    @Override
    public void close(NodeIdentity identity) {
      tellsOthers = false;
    }

    @Override
    public String advice(NodeIdentity identity) {
      return tellsOthers ? "Advice " + answers.size() + "." : "Its port is closed.";
    }
  }

  @AfterEach
  void leave() {
    home.close();
  }

  /** Whatever log there is, it is damaged. */
  private void openParts(NodeIdentity identity) {
    Path log = home.raftDirectory().resolve("entries");
    if (Files.exists(log)) {
      throw damaged();
    }
    if (othersAreBusy) {
      throw new RaftStartException("no manager answers");
    }
    opened.add(identity);
  }

  private static DamagedLogException damaged() {
    return new DamagedLogException("entry 6 is damaged", new IOException());
  }

  private void pause() {
    if (answers.isEmpty()) {
      readmission.cancel();
    }
  }

  private NodeIdentity member(Voter... voters) throws IOException {
    NodeIdentity identity =
        Identities.MANAGER
            .withManagers(List.of(new ManagerAddress(Identities.SELF, "127.0.0.1:2377")))
            .withSeat(new RaftSeat("a.1", List.of(voters)))
            .withListeners(
                new Listeners(
                    "127.0.0.1:2377", "127.0.0.1:2377", "127.0.0.1:2378", Optional.empty()));
    home.install(identity, new NodeCredentials("cert", "key", "root"));
    return home.identity().orElseThrow();
  }

  private void damage() throws IOException {
    Files.writeString(home.raftDirectory().resolve("entries"), "bad");
  }

  @Test
  void a_whole_log_is_opened_as_it_is() throws IOException {
    NodeIdentity identity = member(ME, OTHER, THIRD);

    assertThat(readmission.open(identity)).isEqualTo(identity);

    assertThat(opened).containsExactly(identity);
    assertThat(shown).isEmpty();
  }

  @Test
  void a_new_seat_that_nobody_answers_yet_is_still_to_be_taken() throws IOException {
    NodeIdentity identity = member(ME, OTHER, THIRD);
    damage();
    answers.add(Optional.of(GRANTED));
    othersAreBusy = true;

    NodeIdentity next = readmission.open(identity);

    assertThat(LearnerPromotion.isNeeded(next)).as("tried again").isTrue();
    assertThat(home.identity()).contains(next);
    assertThat(shown).last().asString().isEqualTo("no manager answers");
  }

  @Test
  void a_damaged_log_is_set_aside_and_fetched_anew_under_a_new_raft_id() throws IOException {
    NodeIdentity identity = member(ME, OTHER, THIRD);
    damage();
    answers.add(Optional.empty());
    answers.add(Optional.of(GRANTED));

    NodeIdentity next = readmission.open(identity);

    assertThat(next.seat()).contains(GRANTED);
    assertThat(next.stage()).as("its seat is to be taken").isEqualTo(Stage.SEATING);
    assertThat(next.stage().isMember()).as("its tasks run on").isTrue();
    assertThat(opened).containsExactly(next);
    assertThat(home.identity()).contains(next);
    assertThat(temp.resolve("data/raft.damaged-19700101T000000.000Z/entries")).hasContent("bad");
    assertThat(home.raftDirectory()).isEmptyDirectory();
    assertThat(shown)
        .containsExactly(
            "entry 6 is damaged",
            "entry 6 is damaged. This manager needs a leader to get a new copy. Advice 2.",
            "entry 6 is damaged. This manager needs a leader to get a new copy. Advice 1.");
  }

  @Test
  void the_only_manager_says_what_is_wrong_and_what_to_do_and_touches_nothing() throws IOException {
    NodeIdentity identity = member(ME);
    damage();

    assertThatThrownBy(() -> readmission.open(identity))
        .isInstanceOf(RaftStartException.class)
        .hasMessage(
            "entry 6 is damaged, and this is the only manager: restore "
                + temp.resolve("data")
                + " from a backup, or remove it to start over");

    assertThat(home.raftDirectory().resolve("entries")).hasContent("bad");
    assertThat(home.identity()).contains(identity);
  }

  @Test
  void nothing_is_changed_but_the_log_set_aside_while_nobody_answers() throws IOException {
    NodeIdentity identity = member(ME, OTHER, THIRD);
    damage();

    assertThatThrownBy(() -> readmission.open(identity)).isInstanceOf(IllegalStateException.class);

    assertThat(home.identity()).contains(identity);
    assertThat(opened).isEmpty();
    assertThat(tellsOthers).as("closed, so that it is taken up again").isFalse();

    damage();
    answers.add(Optional.of(GRANTED));
    assertThatThrownBy(() -> readmission.open(identity)).hasMessageContaining("cancelled");
  }
}
