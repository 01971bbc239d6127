package dev.waggle.manager.adapter.raft;

import static dev.waggle.manager.core.Clusters.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.payload.Payloads;
import dev.waggle.manager.core.commands.session.LinkTerms;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EntryCodecTest {
  private static final Node NODE = node("n1").build();

  /** The old entry format, without requester and timestamp. */
  private record OldTransaction(
      long term, long clusterMillis, List<String> answered, List<OldChange> changes) {}

  private sealed interface OldChange {
    record Put(StoredObject object, long priorVersion) implements OldChange {}

    record Remove(ObjectKind kind, String key, long priorVersion) implements OldChange {}
  }

  @Test
  void what_is_encoded_is_decoded_again() {
    Transaction tx =
        new Transaction(
            3,
            77,
            List.of(),
            List.of(
                new Change.Put(NODE, 2, Optional.of("uid 0 @ n1")),
                new Change.Remove(ObjectKind.TASK, "t1", 5, Optional.empty())),
            Optional.of(Instant.parse("2026-11-24T07:00:00.123456789Z")));
    assertThat(EntryCodec.decode(EntryCodec.encode(tx))).isEqualTo(tx);
  }

  @Test
  void a_snapshot_with_much_payload_is_the_same_bytes() {
    String text = "x".repeat(1_000_000);
    List<StoredObject> configs =
        IntStream.range(0, 5)
            .<StoredObject>mapToObj(i ->
                new Config(
                    new ConfigId("c".repeat(24) + i),
                    Version.NONE,
                    Instant.EPOCH,
                    Instant.EPOCH,
                    Payloads.config("c" + i, text)))
            .toList();
    Snapshot snapshot = new Snapshot(9, 3, 77, List.of(), configs);

    byte[] bytes = EntryCodec.encode(snapshot);

    assertThat(bytes[0]).isEqualTo((byte) 1);
    assertThat(Arrays.copyOfRange(bytes, 1, bytes.length))
        .isEqualTo(EngineJson.log().toCbor(snapshot));
    assertThat(EntryCodec.decodeSnapshot(bytes)).isEqualTo(snapshot);
  }

  @Test
  void the_first_byte_stops_a_release_that_cannot_read_the_states_format() {
    for (long format = 1; format <= Release.CURRENT.format(); format++) {
      StoredObject cluster = Clusters.cluster().format(format).build();
      byte[] entry =
          EntryCodec.encode(new Transaction(1, 1, List.of(), List.of(new Change.Put(cluster, 0))));
      byte[] snapshot = EntryCodec.encode(new Snapshot(1, 1, 1, List.of(), List.of(cluster, NODE)));
      assertThat(List.of(entry[0], snapshot[0])).containsOnly((byte) Math.max(1, format - 1));
      assertThat(EntryCodec.decodeSnapshot(snapshot).objects()).contains(cluster);
    }
  }

  @Test
  void a_session_survives_a_snapshot() {
    ConsoleSession session =
        new LinkTerms("anna", ConsoleRole.OPERATOR, Duration.ofHours(1))
            .newLink(new ConsoleSessionId("s".repeat(25)), "code", "uid 0", Instant.EPOCH, 5)
            .withProofHash(Optional.of("proof"));
    Snapshot snapshot = new Snapshot(1, 1, 1, List.of(), List.of(session));

    assertThat(
            ClusterState.of(EntryCodec.decodeSnapshot(EntryCodec.encode(snapshot)))
                .consoleSessions())
        .containsExactly(session);
  }

  @Test
  void an_entry_of_the_first_version_is_read() {
    OldTransaction old =
        new OldTransaction(
            3,
            77,
            List.of(),
            List.of(new OldChange.Put(NODE, 2), new OldChange.Remove(ObjectKind.TASK, "t1", 5)));
    byte[] body = EngineJson.log().toCbor(old);
    byte[] entry = new byte[body.length + 1];
    entry[0] = 1;
    System.arraycopy(body, 0, entry, 1, body.length);
    assertThat(EntryCodec.decode(entry))
        .isEqualTo(
            new Transaction(
                3,
                77,
                List.of(),
                List.of(
                    new Change.Put(NODE, 2),
                    new Change.Remove(ObjectKind.TASK, "t1", 5, Optional.empty()))));
  }
}
