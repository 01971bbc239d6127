package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.EngineView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.agent.core.task.TaskStepper;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a running task's warnings about spec fields that the engine ignored. */
class TaskWarningsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String MOUNT =
      "'ContainerSpec':{'Mounts':[{'Type':'volume','Source':'data','VolumeOptions':{%s}}]}";

  private final AnsweringEngine answering =
      new AnsweringEngine().answers("POST /containers/create", 201, "{\"Id\":\"c1\"}");
  private @TempDir Path nowhere;

  private static String json(String text) {
    return "{" + text.replace('\'', '"') + "}";
  }

  /** Returns the task's error text once it is Running. */
  private String shown(String fields, String info, PortConfig... ports) throws IOException {
    TaskSpec spec = EngineJson.api().fromJson(json(fields), TaskSpec.class);
    AssignedTask plain = TestTasks.assigned(1, TaskState.RUNNING);
    AssignedTask task =
        plain
            .withPorts(List.of(ports))
            .withTask(
                plain
                    .task()
                    .withSpec(spec.withContainerSpec(spec.containerOrEmpty().withImage("a"))));
    answering.answers("GET /info", 200, json("'NCPU':1" + info));
    try (DockerEngine engine =
        new DockerEngine(
            EngineClients.of(URI.create("unix:///nowhere"), nowhere).withTransport(answering),
            new MemoryFiles(List.of(), true))) {
      engine.describe();
      engine.create(task);
    }
    ObjectNode container = (ObjectNode) JSON.readTree(json("'State':{'Status':'running'}"));
    container.set("Config", JSON.readTree(answering.bodies.getFirst()));
    EngineView view = EngineView.UNKNOWN.updated(Optional.of(ContainerStates.view(container)));
    LocalTask starting = TestTasks.local(1, TaskState.RUNNING, TaskState.STARTING);
    TaskAction.Advance step = (TaskAction.Advance) TaskStepper.next(starting, view);
    assertThat(step.state()).isEqualTo(TaskState.RUNNING);
    return step.err().orElse("");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'DriverConfig':{'Options':{'o':'hush'}}|'Driver':'local','Options':{'o':'old'}|options (o)
          'DriverConfig':{'Options':{'o':'hush'}}|'Driver':'local','Options':null|options (o)
          'DriverConfig':{'Options':{'o':'x'}}|'Options':{'o':'x','type':'nfs'}|options (type)
          'Labels':{'backup':'hush'}|'Driver':'local'|labels (backup)
          'DriverConfig':{'Options':{'o':'x'}}|'Driver':'local','Options':{'o':'x'}|
          'DriverConfig':{'Options':{'size':'1'}}|'Driver':'plugin','Options':null|
          'Labels':{'com.docker.stack.namespace':'shop'}|'Driver':'local','Options':{'o':'x'}|
          'Labels':{'a':'b'}|'Options':{'o':'x'},'Labels':{'a':'b','c':'d'}|
          """)
  void a_volume_that_exists_keeps_its_settings(String asked, String held, String other)
      throws IOException {
    answering.answers("GET /volumes/data", 200, json(held));
    assertThat(shown(MOUNT.formatted(asked), ""))
        .isEqualTo(
            other == null
                ? ""
                : "warning: volume data exists on this node with other "
                    + other
                    + " and keeps them: use another name, or remove the volume");
  }

  @ParameterizedTest
  @CsvSource({"404", "500", "503"})
  void a_volume_that_is_new_or_cannot_be_shown_holds_up_nothing(int status) throws IOException {
    answering.answers("GET /volumes/data", status, "{}");
    assertThat(shown(MOUNT.formatted("'DriverConfig':{'Options':{'o':'x'}}"), "")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'ContainerSpec':{'Healthcheck':{'StartInterval':1000000}}|1.43|""|Engine 25
          'ContainerSpec':{'Healthcheck':{'StartInterval':1000000}}|1.44|""|
          'ContainerSpec':{'Mounts':[{'TmpfsOptions':{'Options':[['exec']]}}]}|1.45|""|Engine 27
          'ContainerSpec':{'Mounts':[{'TmpfsOptions':{'Options':[['exec']]}}]}|1.46|""|
          'Resources':{'Limits':{'MemoryBytes':9000000}}|1.46|,'MemoryLimit':false|memory limit
          'Resources':{'Limits':{'MemoryBytes':9000000}}|1.46|,'MemoryLimit':true,'SwapLimit':false|
          'Resources':{'SwapBytes':0}|1.46|,'SwapLimit':false|swap limit
          'Resources':{'Limits':{'Pids':9}}|1.46|,'PidsLimit':false|pids limit
          'Resources':{'MemorySwappiness':0}|1.46|,'CgroupVersion':'2'|swappiness
          'Resources':{'MemorySwappiness':0}|1.46|,'CgroupVersion':'1'|
          """)
  void what_engine_or_kernel_lack_is_named(String fields, String api, String info, String named)
      throws IOException {
    answering.speaks(api);
    assertThat(shown(fields, info)).matches(named == null ? "" : "warning: .*" + named + ".*");
  }

  @Test
  void the_hosts_network_maps_no_port() throws IOException {
    PortConfig port =
        EngineJson.api()
            .fromJson(
                json("'TargetPort':80,'PublishedPort':8080,'PublishMode':'host'"),
                PortConfig.class);
    assertThat(shown("'Networks':[{'Target':'host'}]", "", port)).contains("no port is mapped");
  }
}
