package dev.waggle.manager.app.membership;

import static dev.waggle.manager.app.Identities.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.dispatch.AddressChange;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Listeners;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.dispatch.RaftSeat.Voter;
import dev.waggle.manager.app.Identities;
import dev.waggle.model.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressWatchTest {
  private static final NodeId OTHER = new NodeId("bbbbbbbbbbbbbbbbbbbbbbbbb");
  private static final Listeners BEFORE = doors("10.0.0.5");
  private static final Listeners AFTER = doors("10.0.0.99");

  @TempDir private Path directory;
  private LoneNode node;
  private AddressWatch whereabouts;
  private final List<AddressChange> told = new ArrayList<>();
  private Listeners machine = AFTER;
  private boolean leaderReaches;

  @BeforeEach
  void open() throws IOException {
    node = new LoneNode(directory);
    whereabouts =
        new AddressWatch(
            node.runtime(),
            self -> machine,
            doors -> !doors.equals(machine),
            new LeaderAdmission(node.runtime()),
            (self, doors) -> told.add(doors) && leaderReaches);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static Listeners doors(String host) {
    return new Listeners(
        "0.0.0.0:2377",
        host + ":2377",
        host + ":2378",
        Optional.empty(),
        Optional.of("eth0"),
        false);
  }

  private static NodeIdentity manager(NodeId... all) {
    return Identities.MANAGER
        .withManagers(Stream.of(all).map(id -> new ManagerAddress(id, "10.0.0.5:2377")).toList())
        .withSeat(
            new RaftSeat(
                SELF.value(),
                Stream.of(all).map(id -> new Voter(id.value(), "10.0.0.5:2378")).toList()))
        .withListeners(BEFORE);
  }

  private Listeners kept() {
    return node.home().identity().orElseThrow().listeners();
  }

  private long moves(int looks) {
    return IntStream.range(0, looks)
        .filter(look -> whereabouts.look(node.home().identity().orElseThrow()).isPresent())
        .count();
  }

  @Test
  void a_start_moves_nowhere_and_says_what_is_missing() {
    NodeIdentity self = manager(SELF);
    node.runtime().replaced(self);

    assertThat(whereabouts.asBefore(self)).isEqualTo(self);
    assertThat(kept()).isEqualTo(BEFORE);
    assertThat(node.runtime().local().warnings())
        .singleElement()
        .asString()
        .contains("10.0.0.5", "--advertise-addr");
  }

  @Test
  void a_start_notes_that_an_address_of_an_older_version_is_the_machines() {
    machine = BEFORE;
    NodeIdentity older =
        manager(SELF)
            .withListeners(
                new Listeners(
                    BEFORE.listen(), BEFORE.advertise(), BEFORE.raft(), BEFORE.dataPath()));
    node.home().save(older);

    assertThat(moves(3)).as("nothing is opened again for that").isZero();
    assertThat(whereabouts.asBefore(older).listeners()).isEqualTo(BEFORE);
    assertThat(kept()).isEqualTo(BEFORE);
  }

  @Test
  void a_lone_manager_moves_when_two_looks_say_the_same() {
    node.home().save(manager(SELF));

    assertThat(moves(1)).isZero();
    machine = BEFORE;
    assertThat(moves(1)).as("back at once").isZero();
    machine = AFTER;
    assertThat(moves(1)).isZero();
    assertThat(moves(1)).isOne();
    assertThat(kept()).isEqualTo(AFTER);
  }

  /** After a power cut all may have a wrong address for a while, and nobody could be told. */
  @Test
  void one_of_several_stays_until_the_leader_has_reached_it_there() {
    node.runtime().replaced(manager(SELF, OTHER));

    assertThat(moves(20)).isZero();
    assertThat(told).containsOnly(new AddressChange(AFTER.advertise(), AFTER.raft()));
    assertThat(kept()).isEqualTo(BEFORE);

    leaderReaches = true;
    assertThat(moves(10)).isOne();
    assertThat(kept()).isEqualTo(AFTER);
  }

  @Test
  void one_of_several_that_is_not_open_moves_nowhere() {
    node.home().save(manager(SELF, OTHER));
    leaderReaches = true;

    assertThat(moves(20)).isZero();
    assertThat(kept()).isEqualTo(BEFORE);
  }
}
