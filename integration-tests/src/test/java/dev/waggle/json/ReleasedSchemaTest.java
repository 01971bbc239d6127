package dev.waggle.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.dispatch.AgentMessage;
import dev.waggle.dispatch.JoinGrant;
import dev.waggle.dispatch.JoinRequest;
import dev.waggle.dispatch.ManagerLife;
import dev.waggle.dispatch.ManagerMessage;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.dispatch.RenewGrant;
import dev.waggle.dispatch.RenewRequest;
import dev.waggle.dispatch.RootAnswer;
import dev.waggle.json.Schema.Type;
import dev.waggle.manager.adapter.node.PendingJoin;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.node.AgentDirectory.KeptFence;
import dev.waggle.node.ToldRole;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes of a released version and present ones read what the other has stored and says: during an
 * upgrade they are in one swarm. A new field is no trouble, since an older reader passes it over.
 */
class ReleasedSchemaTest {
  /** What is stored or sent, by the name that it had in the released version. */
  private static final Map<String, Class<?>> ROOTS =
      Map.ofEntries(
          Map.entry("manager.core.state.Transaction", Transaction.class),
          Map.entry("manager.core.state.Snapshot", Snapshot.class),
          Map.entry("manager.adapter.node.PendingJoin", PendingJoin.class),
          Map.entry("agent.core.task.LocalTask", LocalTask.class),
          Map.entry("node.AgentDirectory$KeptFence", KeptFence.class),
          Map.entry("node.ToldRole", ToldRole.class),
          Map.entry("dispatch.AgentMessage", AgentMessage.class),
          Map.entry("dispatch.ManagerMessage", ManagerMessage.class),
          Map.entry("dispatch.NodeIdentity", NodeIdentity.class),
          Map.entry("dispatch.JoinRequest", JoinRequest.class),
          Map.entry("dispatch.JoinGrant", JoinGrant.class),
          Map.entry("dispatch.RenewRequest", RenewRequest.class),
          Map.entry("dispatch.RenewGrant", RenewGrant.class),
          Map.entry("dispatch.RootAnswer", RootAnswer.class),
          Map.entry("dispatch.Epoch", ManagerLife.class),
          Map.entry("dispatch.RaftSeat", RaftSeat.class));

  /**
   * Kinds and words that released versions do not know, and why they never meet them: they cannot
   * read what holds one, and a manager stops at such an entry of the log.
   */
  private static final Map<String, String> NEVER_MET =
      Map.of(
          "ManagerMessage.LaterLife",
          "answers agents that say which life they follow",
          "ManagerMessage.Networks",
          "goes to agents that report on networks");

  private final List<String> troubles = new ArrayList<>();
  private final Set<List<String>> seen = new HashSet<>();
  private final Map<String, Type> present = Schema.of(ROOTS.values());

  /** What the next released version adds to the resources of this test. */
  @Test
  void the_present_schema_is_written_down() throws IOException {
    Path file = Files.createDirectories(Path.of("target")).resolve("schema.txt");
    Files.writeString(file, Schema.text(present));
    try (Stream<String> lines = Files.lines(file)) {
      assertThat(Schema.parse(lines)).isEqualTo(present);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = "1c6774b")
  void released_and_present_nodes_understand_each_other(String version) throws IOException {
    Map<String, Type> released = released(version);
    ROOTS.forEach((name, now) -> compare(released, name, Schema.name(now), now.getSimpleName()));
    assertThat(troubles).isEmpty();
  }

  private static Map<String, Type> released(String version) throws IOException {
    String path = "/released/" + version + "/schema.txt";
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                Objects.requireNonNull(ReleasedSchemaTest.class.getResourceAsStream(path), path),
                StandardCharsets.UTF_8))) {
      return Schema.parse(lines.lines());
    }
  }

  private void compare(Map<String, Type> released, String before, String now, String where) {
    int colon = before.indexOf(':');
    if (colon > 0 && now.startsWith(before.substring(0, colon + 1))) {
      compare(released, before.substring(colon + 1), now.substring(colon + 1), where);
      return;
    }
    Type old = released.get(before);
    Type type = present.get(now);
    if (old == null || type == null) {
      if (old != null || type != null || !before.equals(now)) {
        troubles.add("%s was %s and is %s".formatted(where, before, now));
      }
    } else if (!old.what().equals(type.what())) {
      troubles.add("%s had %s and has %s".formatted(where, old.what(), type.what()));
    } else if (seen.add(List.of(before, now))) {
      parts(released, old, type, now.replaceAll(".*[.$]", ""));
    }
  }

  private void parts(Map<String, Type> released, Type old, Type type, String name) {
    old.parts()
        .forEach(
            (part, form) -> {
              String where = name + "." + part;
              if (type.parts().containsKey(part)) {
                compare(released, form, type.parts().get(part), where);
              } else {
                troubles.add(where + " is gone, which released versions store and send");
              }
            });
    if (!old.what().equals("fields")) {
      type.parts().keySet().stream()
          .filter(part -> !old.parts().containsKey(part))
          .map(part -> name + "." + part)
          .filter(part -> !NEVER_MET.containsKey(part))
          .forEach(part -> troubles.add(part + " is new: released versions cannot read it"));
    }
  }
}
