package dev.waggle.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.Schema.Type;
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
 * Checks that the present version reads what each release has stored, and that it understands the
 * nodes of the previous release, and they it. New fields are safe: older readers ignore them.
 */
class ReleasedSchemaTest {
  /** Only its schema has the messages, too. Those of earlier releases have the stored types. */
  private static final String PREVIOUS = "7423cb7";

  /** The root types that are stored or sent. Listed by name, since some are not public. */
  private static final List<String> ROOTS =
      List.of(
          "manager.core.state.Transaction",
          "manager.core.state.Snapshot",
          "manager.core.membership.lifecycle.PendingJoin",
          "agent.adapter.store.LocalTaskStore$KeptTask",
          "agent.adapter.store.LocalTaskStore$KeptRuntime",
          "agent.adapter.store.NetworkFile$KeptSite",
          "agent.adapter.store.NetworkFile$KeptChanges",
          "agent.adapter.store.ImageFile$KeptImages",
          "agent.adapter.store.LogFiles$KeptNotes",
          "agent.adapter.mesh.DnsRedirects$Installed",
          "agent.core.network.DnsClients",
          "node.AgentDirectory$KeptFence",
          "node.AgentDirectory$KeptManagers",
          "node.AgentDirectory$KeptRemoval",
          "node.MembershipFile",
          "node.AssignedRole",
          "protocol.NodeIdentity",
          "cli.up.UpPlan",
          "manager.core.agents.logs.LogQuery",
          "protocol.AgentMessage",
          "protocol.ManagerMessage",
          "protocol.logs.LogSearch",
          "protocol.data.DataQuery",
          "protocol.data.DataReport",
          "protocol.compact.CompactTable",
          "protocol.JoinRequest",
          "protocol.JoinGrant",
          "protocol.RenewRequest",
          "protocol.RenewGrant",
          "protocol.RootAnswer",
          "protocol.EpochStatus",
          "protocol.AddressChange",
          "protocol.ProbeAnswer",
          "protocol.RaftMembership",
          "protocol.exec.ExecFrame$Open",
          "protocol.exec.ExecFrame$Ready",
          "protocol.exec.ExecFrame$Refusal",
          "protocol.exec.ExecFrame$Head");

  /** Maps class names of released versions to their current names. */
  private static final Map<String, String> RENAMED =
      Map.of(
          "manager.core.lifecycle.PendingJoin",
          "manager.core.membership.lifecycle.PendingJoin",
          "node.ToldRole",
          "node.AssignedRole",
          "manager.adapter.node.PendingJoin",
          "manager.core.membership.lifecycle.PendingJoin",
          "up.UpPlan",
          "cli.up.UpPlan");

  /** Roots of a released version that are now reached from another root. */
  private static final List<String> FORMER_ROOTS = List.of("agent.core.task.LocalTask");

  /**
   * Subtypes and enum values that the previous release does not know, each with the reason why it
   * never receives it. It could not parse it, and a manager stops at such a log entry.
   */
  private static final Map<String, String> NEVER_MET =
      Map.of(
          "ObjectKind.STACK_VALUES",
          "stored only once all managers know it",
          "StoredObject.StackValues",
          "the same");

  private final List<String> troubles = new ArrayList<>();
  private final List<String> added = new ArrayList<>();
  private final Set<List<String>> seen = new HashSet<>();
  private final Map<String, Type> present =
      Schema.of(ROOTS.stream().<Class<?>>map(Schema::type).toList());

  /** Writes the schema file to add to this test's resources at the next release. */
  @Test
  void the_present_schema_is_written_down() throws IOException {
    Path file = Files.createDirectories(Path.of("target")).resolve("schema.txt");
    Files.writeString(file, Schema.text(present));
    try (Stream<String> lines = Files.lines(file)) {
      assertThat(Schema.parse(lines)).isEqualTo(present);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1c6774b", "3bd6566", "268f6a9", "1ff6247", "2d70465", "e96d416"})
  void what_an_earlier_release_stored_can_be_read(String version) throws IOException {
    assertReadable(version);
  }

  @Test
  void nodes_of_the_previous_release_and_present_ones_understand_each_other() throws IOException {
    assertReadable(PREVIOUS);
    assertThat(added)
        .as("new, so the previous release cannot read it")
        .isSubsetOf(NEVER_MET.keySet());
  }

  private void assertReadable(String version) throws IOException {
    Map<String, Type> released = released(version);
    Stream.concat(ROOTS.stream(), FORMER_ROOTS.stream())
        .filter(released::containsKey)
        .forEach(name -> compare(released, name, name, name));
    RENAMED.entrySet().stream()
        .filter(root -> released.containsKey(root.getKey()))
        .forEach(root -> compare(released, root.getKey(), root.getValue(), root.getValue()));
    assertThat(troubles).isEmpty();
    assertThat(seen.stream().map(pair -> pair.getFirst()))
        .as("every released type is compared; add a root that has moved to RENAMED")
        .containsAll(released.keySet());
  }

  private static Map<String, Type> released(String version) throws IOException {
    String path = "/released/" + version + "/schema.txt";
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                Objects.requireNonNull(ReleasedSchemaTest.class.getResourceAsStream(path), path),
                StandardCharsets.UTF_8))) {
      // Up to 0.3 the package protocol was called dispatch. No package name is stored or sent.
      return Schema.parse(
          lines.lines().map(line -> line.replaceAll("(^|[=:])dispatch\\.", "$1protocol.")));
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
        .forEach((part, form) -> {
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
          .forEach(part -> added.add(name + "." + part));
    }
  }
}
