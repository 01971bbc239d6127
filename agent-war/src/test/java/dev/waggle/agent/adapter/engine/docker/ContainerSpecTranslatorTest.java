package dev.waggle.agent.adapter.engine.docker;

import static dev.waggle.agent.core.TestTasks.assigned;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.command.CreateContainerCmdImpl;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerSpecTranslator;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.GenericResource.DiscreteResourceSpec;
import dev.waggle.model.spec.GenericResource.NamedResourceSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerSpecTranslatorTest {
  private static final ContainerSpec PLAIN = ContainerSpec.of("alpine:latest");

  private static HostConfig hostConfigOf(ContainerSpec container) {
    return hostConfigOf(assigned(1, TaskState.RUNNING, container));
  }

  private static HostConfig hostConfigOf(AssignedTask assigned) {
    return requestFor(assigned).getHostConfig();
  }

  private static CreateContainerCmd requestFor(AssignedTask task) {
    CreateContainerCmd request =
        new CreateContainerCmdImpl(_ -> null, new AuthConfig(), "alpine:latest");
    new ContainerSpecTranslator(task).fill(request, List.of(), false, _ -> false);
    return request;
  }

  /** Returns the request body sent to the engine. */
  private static JsonNode sent(AssignedTask task) {
    return DockerClientConfig.getDefaultObjectMapper().valueToTree(requestFor(task));
  }

  private static AssignedTask taskWith(String fields) {
    String spec = "{'Image':'alpine',%s}".formatted(fields).replace('\'', '"');
    return assigned(1, TaskState.RUNNING, EngineJson.api().fromJson(spec, ContainerSpec.class));
  }

  private static CreateContainerCmd requestGiven(ContainerSpec spec, GenericResource... given) {
    AssignedTask task = assigned(1, TaskState.RUNNING, spec);
    return requestFor(task.withTask(task.task().withGenericResources(List.of(given))));
  }

  private static GenericResource named(String kind, String name) {
    return new NamedResourceSpec(Optional.of(kind), Optional.of(name));
  }

  private static AssignedTask publishing(String... ports) {
    AssignedTask task = assigned(1, TaskState.RUNNING, PLAIN);
    List<PortConfig> published =
        Stream.of(ports)
            .map(port -> port.getBytes(StandardCharsets.UTF_8))
            .map(port -> EngineJson.api().fromJson(port, PortConfig.class))
            .toList();
    return new AssignedTask(task.task(), task.serviceName(), published, task.registryAuth());
  }

  @Test
  void generic_resources_that_were_given_are_told_by_variables() {
    ContainerSpec spec =
        EngineJson.api().fromJson("{\"Image\":\"alpine\",\"Env\":[\"A=b\"]}", ContainerSpec.class);
    assertThat(
            requestGiven(
                    spec,
                    new DiscreteResourceSpec(Optional.of("ssd"), Optional.of(3L)),
                    named("Gpu", "UUID2"),
                    named("Gpu", "UUID1"))
                .getEnv())
        .containsExactly("A=b", "DOCKER_RESOURCE_GPU=UUID2,UUID1", "DOCKER_RESOURCE_SSD=3");
  }

  @Test
  void without_variables_nothing_is_said_of_them() {
    assertThat(requestGiven(PLAIN).getEnv()).isNull();
  }

  @Test
  void isolation_is_the_default_unless_another_is_asked_for() {
    assertThat(hostConfigOf(PLAIN).getIsolation().getValue()).isEqualTo("default");
    assertThat(hostConfigOf(PLAIN.withIsolation(Optional.of(""))).getIsolation().getValue())
        .isEqualTo("default");
    assertThat(hostConfigOf(PLAIN.withIsolation(Optional.of("hyperv"))).getIsolation().getValue())
        .isEqualTo("hyperv");
  }

  @Test
  void extra_hosts_are_named_only_if_there_are_some() {
    assertThat(hostConfigOf(PLAIN).getExtraHosts()).isNull();
    String spec = "{\"Image\":\"alpine\",\"Hosts\":[\"10.0.0.7 db alias\"]}";
    ContainerSpec named =
        EngineJson.api().fromJson(spec.getBytes(StandardCharsets.UTF_8), ContainerSpec.class);
    assertThat(hostConfigOf(named).getExtraHosts())
        .containsExactly("db:10.0.0.7", "alias:10.0.0.7");
  }

  @Test
  void one_port_of_the_container_may_have_several_of_the_host() {
    AssignedTask task =
        publishing(
            "{\"TargetPort\":80,\"PublishedPort\":8080,\"PublishMode\":\"host\"}",
            "{\"TargetPort\":80,\"PublishedPort\":53,\"PublishMode\":\"host\",\"Protocol\":\"udp\"}",
            "{\"TargetPort\":80,\"PublishedPort\":8081,\"PublishMode\":\"host\"}");
    assertThat(sent(task).at("/HostConfig/PortBindings/80~1tcp").findValuesAsText("HostPort"))
        .containsExactly("8080", "8081");
    assertThat(sent(task).at("/HostConfig/PortBindings/80~1udp").findValuesAsText("HostPort"))
        .containsExactly("53");
  }

  @Test
  void a_volume_with_options_has_those_of_its_driver_too_if_only_none() {
    String spec =
        """
        {"Image": "alpine", "Mounts": [
          {"Type": "volume", "Target": "/a", "VolumeOptions": {"Labels": {"key": "value"}}},
          {"Type": "volume", "Target": "/b", "VolumeOptions": {"DriverConfig": {"Name": "local"}}},
          {"Type": "volume", "Target": "/c"}]}
        """;
    ContainerSpec container =
        EngineJson.api().fromJson(spec.getBytes(StandardCharsets.UTF_8), ContainerSpec.class);
    assertThat(hostConfigOf(container).getMounts())
        .extracting(mount -> mount.getRawValues().get("VolumeOptions"))
        .containsExactly(
            Map.of("Labels", Map.of("key", "value"), "DriverConfig", Map.of("Options", Map.of())),
            Map.of("DriverConfig", Map.of("Name", "local", "Options", Map.of())),
            null);
  }

  @Test
  void a_part_of_a_volume_is_refused_where_the_engine_would_mount_all_of_it() {
    ContainerSpec spec =
        EngineJson.api()
            .fromJson(
                "{\"Image\":\"a\",\"Mounts\":[{\"VolumeOptions\":{\"Subpath\":\"s\"}}]}",
                ContainerSpec.class);
    var translator = new ContainerSpecTranslator(assigned(1, TaskState.RUNNING, spec));

    translator.requireEngineSupport(() -> ApiVersion.parse("1.45"));
    assertThatThrownBy(() -> translator.requireEngineSupport(() -> ApiVersion.parse("1.44")))
        .hasMessageContaining("needs Docker Engine 26");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'StopGracePeriod':90500000000|/StopTimeout|90
          'StopGracePeriod':0|/StopTimeout|0
          'StopGracePeriod':9000000000000000000|/StopTimeout|2147483647
          'OomScoreAdj':5000000000|/HostConfig/OomScoreAdj|5000000000
          'Healthcheck':{'Retries':5000000000}|/Healthcheck/Retries|5000000000
          'CapabilityAdd':['CAP_OF_TOMORROW']|/HostConfig/CapAdd|['CAP_OF_TOMORROW']
          'Ulimits':[{'Name':'as','Hard':5000000000}]|/HostConfig/Ulimits/0/Hard|5000000000
          'Privileges':{'SELinuxContext':{'User':'','Role':'','Type':'t','Level':''}}\
          |/HostConfig/SecurityOpt|['label=type:t']
          'Privileges':{'CredentialSpec':{'Config':'','File':'f','Registry':''}}\
          |/HostConfig/SecurityOpt|['credentialspec=file://f']
          'Mounts':[{'BindOptions':{'CreateMountpoint':true,'ReadOnlyNonRecursive':true}}]\
          |/HostConfig/Mounts/0/BindOptions|{'CreateMountpoint':true,'ReadOnlyNonRecursive':true}
          """)
  void a_value_reaches_the_engine_as_it_was_meant(String fields, String place, String value) {
    assertThat(sent(taskWith(fields)).at(place)).hasToString(value.replace('\'', '"'));
  }

  @Test
  void without_a_grace_period_the_engine_keeps_its_own() {
    assertThat(requestGiven(PLAIN).getStopTimeout()).isNull();
  }

  @Test
  void a_port_that_cannot_exist_ends_the_task() {
    AssignedTask task = publishing("{\"TargetPort\":4000000000,\"PublishMode\":\"host\"}");
    assertThatThrownBy(new ContainerSpecTranslator(task)::validate)
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageContaining("invalid port 4000000000");
  }

  @Test
  void a_recursive_read_only_mount_is_refused_where_the_engine_would_leave_parts_writable() {
    var translator =
        new ContainerSpecTranslator(
            taskWith("'Mounts':[{'BindOptions':{'ReadOnlyForceRecursive':true}}]"));

    translator.requireEngineSupport(() -> ApiVersion.parse("1.44"));
    assertThatThrownBy(() -> translator.requireEngineSupport(() -> ApiVersion.parse("1.43")))
        .hasMessageContaining("needs Docker Engine 25");
  }

  @Test
  void the_label_alone_gives_no_option() {
    AssignedTask task = assigned(1, TaskState.RUNNING, PLAIN);
    assertThat(sent(task.withServiceLabels(Map.of(Label.RUN.key(), "--privileged"))))
        .isEqualTo(sent(task));
  }

  @Test
  void security_options_join_those_of_the_spec() {
    AssignedTask task =
        TestTasks.withOptions(
            taskWith("'Privileges':{'NoNewPrivileges':true}"), "--security-opt label:disable");
    assertThat(hostConfigOf(task).getSecurityOpts())
        .containsExactly("no-new-privileges=true", "label=disable");
  }

  @Test
  void a_kind_stands_for_each_name_that_the_task_was_given() {
    RunOptions run =
        EngineJson.log()
            .fromJson("{\"Devices\":[\"a.test/gpu={gpu}\",\"/dev/{usb}:r\"]}", RunOptions.class);
    AssignedTask task = assigned(1, TaskState.RUNNING, PLAIN).withRun(Optional.of(run));
    JsonNode host =
        sent(task.withTask(
                task.task()
                    .withGenericResources(
                        List.of(named("gpu", "0"), named("usb", "tty1"), named("gpu", "2")))))
            .get("HostConfig");
    assertThat(host.at("/DeviceRequests/0/DeviceIDs"))
        .extracting(JsonNode::asText)
        .containsExactly("a.test/gpu=0", "a.test/gpu=2");
    assertThat(host.at("/Devices/0/PathInContainer").asText()).isEqualTo("/dev/tty1");
    assertThatThrownBy(() -> sent(task)).isInstanceOf(EngineFailure.Fatal.class);
  }

  @Test
  void own_names_lead_to_the_task_if_they_are_its_aliases_and_no_extra_hosts() {
    AssignedTask task =
        taskWith("'Hosts':['10.9.9.9 www']")
            .withServiceLabels(Map.of(Label.OWN_NAMES.key(), "api, www,db"));
    NetworkAttachment attachment =
        EngineJson.log()
            .fromJson(
                "{'Network':{'ID':'%s'},'Addresses':['10.0.1.5/24'],'Aliases':['api','www','all']}"
                    .formatted("n".repeat(25))
                    .replace('\'', '"'),
                NetworkAttachment.class);

    assertThat(
            hostConfigOf(
                    task.withTask(
                        task.task().withNetworksAttachments(Optional.of(List.of(attachment)))))
                .getExtraHosts())
        .containsExactly("www:10.9.9.9", "api:10.0.1.5");
  }
}
