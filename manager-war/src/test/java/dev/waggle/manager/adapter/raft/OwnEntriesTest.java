package dev.waggle.manager.adapter.raft;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OwnEntriesTest {
  private final OwnEntries own = new OwnEntries();
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n2");

  private Transaction storing(ServiceSpec spec) {
    if (swarm.state().serviceNamed("web").isEmpty()) {
      swarm.create(on("web", 0));
    }
    return new Transaction(
        1, 1, List.of(), List.of(new Change.Put(swarm.service("web").withSpec(spec), 0)));
  }

  @Test
  void a_leader_gets_its_transaction_back_once() {
    Transaction tx = storing(on("bee \uD83D\uDC1D", 1));
    byte[] entry = own.encode(tx).clone();

    assertThat(EntryCodec.decode(entry)).isEqualTo(tx);
    assertThat(own.take(entry)).containsSame(tx);
    assertThat(own.take(entry)).isEmpty();
  }

  @Test
  void the_entry_of_another_leader_is_not_taken_for_it() {
    own.encode(storing(on("web", 1)));

    assertThat(own.take(EntryCodec.encode(storing(on("web", 2))))).isEmpty();
  }

  @Test
  void what_the_codec_changes_is_decoded_by_the_leader_too() {
    for (ServiceSpec spec :
        List.of(
            on("half \uD83D", 1),
            on("web", 1).withLabels(Optional.of(Map.of("half \uDC1D", ""))),
            EngineJson.api()
                .fromJson("{\"UpdateConfig\":{\"MaxFailureRatio\":-0.0}}", ServiceSpec.class))) {
      Transaction tx = storing(spec);
      byte[] entry = own.encode(tx);

      assertThat(EntryCodec.decode(entry)).isNotEqualTo(tx);
      assertThat(own.take(entry)).isEmpty();
    }
  }

  @Test
  void so_is_what_the_followers_refuse() {
    byte[] entry = own.encode(storing(publishing(on("web", 1), 1L << 32, 80)));

    assertThatThrownBy(() -> EntryCodec.decode(entry))
        .isInstanceOf(EntryCodec.UnreadableEntryException.class);
    assertThat(own.take(entry)).isEmpty();
  }

  /** Heartbeats wait behind an entry, so its size decides how slow a link may be. */
  @Test
  void a_full_entry_holds_hundreds_of_tasks_in_150_kilobytes() {
    swarm.create(overlay("net"));
    swarm.create(publishing(on("web", 50, "net"), 80, 80));
    List<Change> tasks =
        swarm.tasks("web").stream().<Change>map(task -> new Change.Put(task, 1)).toList();
    long fit = ControlLimits.DEFAULT.entryTargetBytes() / EntryCodec.size(tasks.getFirst());
    long each = own.encode(new Transaction(1, 1, List.of(), tasks)).length / tasks.size();

    assertThat(fit).isGreaterThan(200);
    assertThat(fit * each).isLessThan(150 * 1024);
  }
}
