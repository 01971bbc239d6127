package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.command.CreateContainerCmdImpl;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerSpecTranslator;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.content.DriverSecrets;
import dev.waggle.agent.core.content.TaskContent;
import dev.waggle.agent.core.content.TaskInputs;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.validation.OlderApi;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.SecretValue;
import dev.waggle.testing.SpecFields;
import dev.waggle.testing.SpecFields.Fate;
import dev.waggle.testing.SpecFields.Row;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the fields of {@code SpecFieldTable} that affect a container's configuration. */
class FieldEffectsTest {
  private static final String FIRST = "1".repeat(25);
  private static final String SECOND = "2".repeat(25);
  private static final String WITH_FILES =
      SpecFields.request(
          ServiceSpec.class,
          "TaskTemplate.ContainerSpec",
          """
          {'Secrets':[{'SecretID':'%1$s','SecretName':'x','File':{'Name':'s','UID':'0','GID':'0'}}],
           'Configs':[{'ConfigID':'%1$s','ConfigName':'x','File':{'Name':'c','UID':'0','GID':'0'}}]}
          """
              .formatted(FIRST));

  static Stream<Row> rows() {
    return SpecFields.of(Fate.ENGINE);
  }

  @ParameterizedTest
  @MethodSource("rows")
  void the_container_differs(Row row) {
    assertThat(given(row.root(), row.with())).isNotEqualTo(given(row.root(), row.without()));
  }

  @Test
  void a_field_that_is_not_the_engines_changes_nothing() {
    assertThat(given(ServiceSpec.class, SpecFields.request(ServiceSpec.class, "Labels.a", "'b'")))
        .isEqualTo(given(ServiceSpec.class, SpecFields.request(ServiceSpec.class, "", "{}")));
  }

  /** The request to the engine, and the files of secrets and configs. */
  private static List<Object> given(Class<?> root, String json) {
    AssignedTask task = assigned(root == ServiceSpec.class ? json : WITH_FILES);
    TaskInputs taskInputs =
        taskInputs(
            SpecNormalizer.secret(sentOrLeast(SecretSpec.class, root, json)),
            SpecNormalizer.config(sentOrLeast(ConfigSpec.class, root, json)));
    for (Secret driven : DriverSecrets.of(task, taskInputs)) {
      taskInputs =
          DriverSecrets.withValue(taskInputs, driven, SecretValue.of(Payload.of(new byte[2])));
    }
    ContainerSpecTranslator translator =
        new ContainerSpecTranslator(TaskContent.expanded(task, taskInputs));
    translator.validate();
    CreateContainerCmd request =
        new CreateContainerCmdImpl(_ -> null, new AuthConfig(), translator.image().name());
    translator.fill(
        request,
        Collections.nCopies(translator.fileTargets().size(), Path.of("/file")),
        false,
        _ -> false);
    return List.of(
        DockerClientConfig.getDefaultObjectMapper().valueToTree(request),
        TaskContent.files(task, taskInputs));
  }

  private static <T> T sentOrLeast(Class<T> type, Class<?> root, String json) {
    return EngineJson.api()
        .fromJson(type == root ? json : SpecFields.request(type, "", "{}"), type);
  }

  private static AssignedTask assigned(String json) {
    ServiceSpec sent = OlderApi.unversioned(EngineJson.api().fromJson(json, ServiceSpec.class));
    assertThat(SpecValidator.service(sent)).isEmpty();
    ServiceSpec stored = SpecNormalizer.service(sent, () -> "");
    return new AssignedTask(
        TestTasks.assigned(1, TaskState.RUNNING).task().withSpec(stored.taskTemplateOrEmpty()),
        stored.nameOrEmpty(),
        stored.labelsOrEmpty(),
        stored.endpointSpec().map(EndpointSpec::portsOrEmpty).orElse(List.of()),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static TaskInputs taskInputs(SecretSpec secret, ConfigSpec config) {
    Optional<Payload> other = Optional.of(Payload.of(new byte[1]));
    return new TaskInputs(
        Optional.of(new TaskInputs.Facts("host", "linux", "x86_64")),
        Map.ofEntries(secret(FIRST, secret), secret(SECOND, secret.withData(other))),
        Map.ofEntries(config(FIRST, config), config(SECOND, config.withData(other))));
  }

  private static Map.Entry<SecretId, Secret> secret(String id, SecretSpec spec) {
    SecretId key = new SecretId(id);
    return Map.entry(key, new Secret(key, Version.NONE, TestTasks.THEN, TestTasks.THEN, spec));
  }

  private static Map.Entry<ConfigId, Config> config(String id, ConfigSpec spec) {
    ConfigId key = new ConfigId(id);
    return Map.entry(key, new Config(key, Version.NONE, TestTasks.THEN, TestTasks.THEN, spec));
  }
}
