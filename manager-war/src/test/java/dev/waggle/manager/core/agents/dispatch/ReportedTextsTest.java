package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static dev.waggle.manager.core.agents.dispatch.World.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.PortStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.TaskStatusUpdate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the leader sanitizes texts reported by agents of any version. */
class ReportedTextsTest {
  private static final String CONTROL =
      "[\\p{Cc}\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u2069]";
  private static final String DESCRIPTION =
      """
      {"Hostname":"a~b","Platform":{"Architecture":"a~b","OS":"a~b","New":"a~b"},
       "Resources":{"New~":1,"GenericResources":[{"NamedResourceSpec":{"Kind":"a~b","Value":"a~b"}}]},
       "Engine":{"EngineVersion":"a~b","Labels":{"a~b":"a~b"},"Plugins":[{"Type":"a~b","Name":"a~b"}]},
       "TLSInfo":{"TrustRoot":"a~b","CertIssuerSubject":"a~b","CertIssuerPublicKey":"a~b"},
       "CSIInfo":[{"PluginName":"a~b","NodeID":"a~b"}]}\
      """;

  private final World world = new World().withWorkers("w1");

  private static <T> T parsed(String json, int character, Class<T> type) {
    return EngineJson.api().fromJson(json.replace("~", "\\u%04x".formatted(character)), type);
  }

  private TaskStatus stored(SessionId session, TaskStatus told) {
    Task task = task("t1", "w1", TaskState.ASSIGNED);
    world.put(task);
    Statuses report = new Statuses(true, List.of(new TaskStatusUpdate(task.id(), told)));
    world.run(world.dispatcher.report(node("w1"), session, report, () -> {})).orThrow();
    assertThat(world.run(world.dispatcher.report(node("w1"), session, report, () -> {})).orThrow())
        .as("news in the same report")
        .isZero();
    return world.stored(task).status();
  }

  private String storedError(String err) {
    TaskStatus told = TaskStatus.of(World.WALL, TaskState.REJECTED, "preparing").withErr(err);
    return stored(world.open(node("w1")), told).err().orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, '\n', '\r', 0x1b, 0x7f, 0x85, 0x9b, 0x61c, 0x2028, 0x202e, 0x2066})
  void no_field_holds_a_control_character(int character) {
    String text = "a" + (char) character + "b";
    Optional<String> some = Optional.of(text);
    NodeDescription description = parsed(DESCRIPTION, character, NodeDescription.class);
    SessionId session =
        world.open(new Hello(1, node("w1"), text, some, some, description).withTrust(some));
    PortStatus ports =
        parsed(
            "{\"Ports\":[{\"Name\":\"~\"},{\"Protocol\":\"~\"},{\"PublishMode\":\"~\"},{\"New\":\"~\"}]}",
            character,
            PortStatus.class);
    TaskStatus status =
        stored(
            session,
            TaskStatus.of(World.WALL, TaskState.RUNNING, text)
                .withErr(text)
                .withContainerStatus(new ContainerStatus(text, 1, 0))
                .withPortStatus(ports));

    assertThat(world.stored("w1") + " " + status)
        .doesNotContainPattern(CONTROL)
        .doesNotContain("\\");
    assertThat(world.stored("w1").hostname()).matches("a.b");
    for (Heartbeat heartbeat :
        List.of(
            new Heartbeat(1, Optional.empty(), some, List.of()),
            new Heartbeat(1, Optional.empty(), Optional.empty(), List.of(), some))) {
      world.dispatcher.heartbeat(node("w1"), session, heartbeat, 1, world.now);
      assertThat(world.dispatcher.liveStatuses(world.state).get(node("w1")).message())
          .doesNotContainPattern(CONTROL)
          .containsPattern("a.b");
    }
  }

  @Test
  void an_error_of_several_lines_becomes_one_and_keeps_its_words() {
    assertThat(storedError("mount failed:\n\tno such device: Zoë's \uD83D\uDC1D"))
        .isEqualTo("mount failed:  no such device: Zoë's \uD83D\uDC1D");
  }

  @Test
  void a_root_certificate_keeps_its_lines() {
    String pem = "-----BEGIN CERTIFICATE-----~QUJD~RA==~-----END CERTIFICATE-----~";
    NodeDescription description =
        parsed(
            DESCRIPTION.replace("Root\":\"a~b", "Root\":\"" + pem + pem),
            '\n',
            NodeDescription.class);
    world.open(World.hello(node("w1"), "p1").withDescription(description));

    assertThat(world.stored("w1").description().tlsInfo().trustRoot())
        .contains(pem.repeat(2).replace('~', '\n'));
  }

  /** Released agents send the template's own error. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          secret|1: function "hush" not defined|1: it calls a function that is not defined
          config|2:7: executing "expansion" at <.hush>: can't evaluate field hush in type string|2:7: it names a field that does not exist
          config|1:2: executing "expansion" at <secret (secret "a")>: error calling secret: secret target hush not found|1:2: it names a secret or config that the service does not have
          secret|3: bad number syntax: "1hush"|3: it is not a valid template
          secret|` undefined variable: $hush`|` it uses a variable that is not defined`
          """)
  void the_error_of_a_template_is_stored_without_its_text(String kind, String told, String kept) {
    String prefix =
        "unable to get %1$s from %1$s store: failed to expand templated %1$s x1: template: expansion:"
            .formatted(kind);

    assertThat(storedError(prefix + told)).isEqualTo(prefix + kept);
    assertThat(storedError(prefix + kept)).isEqualTo(prefix + kept);
  }
}
