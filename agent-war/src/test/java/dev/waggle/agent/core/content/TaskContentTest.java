package dev.waggle.agent.core.content;

import static dev.waggle.agent.core.TestTasks.assigned;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TaskContentTest {
  private static final SecretId PW = new SecretId("1".repeat(25));
  private static final SecretId TEMPLATED = new SecretId("2".repeat(25));
  private static final ConfigId CONF = new ConfigId("3".repeat(25));
  private static final TaskInputs.Facts HOST = new TaskInputs.Facts("host1", "linux", "x86_64");

  private static Payload bytes(String text) {
    return Payload.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private static Secret secret(SecretId id, Payload data, Optional<String> driver) {
    return new Secret(
        id,
        Version.NONE,
        TestTasks.THEN,
        TestTasks.THEN,
        new SecretSpec(
            Optional.of("s"),
            Optional.empty(),
            Optional.of(data),
            Optional.empty(),
            driver.map(name -> new Driver(Optional.of(name), Optional.empty(), Extra.NONE)),
            Extra.NONE));
  }

  private static TaskInputs taskInputs(Secret... secrets) {
    return taskInputs(bytes("listen=80"), secrets);
  }

  private static TaskInputs taskInputs(Payload data, Secret... secrets) {
    Config config =
        new Config(
            CONF,
            Version.NONE,
            TestTasks.THEN,
            TestTasks.THEN,
            new ConfigSpec(
                Optional.of("c"),
                Optional.empty(),
                Optional.of(data),
                Optional.empty(),
                Extra.NONE));
    Map<SecretId, Secret> held = new java.util.TreeMap<>();
    List.of(secrets).forEach(secret -> held.put(secret.id(), secret));
    return new TaskInputs(Optional.of(HOST), held, Map.of(CONF, config));
  }

  private static FileTarget target(String name, String uid, long mode) {
    return new FileTarget(
        Optional.of(name), Optional.of(uid), Optional.of("7"), Optional.of(mode), Extra.NONE);
  }

  private static SecretReference use(SecretId id, FileTarget file) {
    return new SecretReference(
        Optional.of(file), Optional.of(id.value()), Optional.of("s"), Extra.NONE);
  }

  private static AssignedTask task(ContainerSpec container) {
    AssignedTask plain = assigned(3, TaskState.RUNNING, container);
    return new AssignedTask(
        plain.task(),
        "web",
        Map.of("tier", "front"),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static AssignedTask using(SecretReference... secrets) {
    ConfigReference config =
        new ConfigReference(
            Optional.of(target("/etc/app.conf", "0", 292)),
            Optional.empty(),
            Optional.of(CONF.value()),
            Optional.of("c"),
            Extra.NONE);
    return task(
        ContainerSpec.of("alpine")
            .withEnv(List.of("E=val", "T={{.Task.Slot}}"))
            .withSecrets(List.of(secrets))
            .withConfigs(List.of(config)));
  }

  private static String text(ContainerFile file) {
    return new String(file.bytes().bytes(), StandardCharsets.UTF_8);
  }

  private static String failure(AssignedTask task, TaskInputs taskInputs) {
    try {
      TaskContent.files(task, taskInputs);
      return "none";
    } catch (ContentFault fault) {
      assertThat(fault.isTemporary()).isFalse();
      return fault.text();
    }
  }

  @Test
  void a_task_gets_files_of_its_own_secrets_and_configs_in_their_places() {
    AssignedTask task = using(use(PW, target("db", "5", 256)));
    Secret other = secret(TEMPLATED, bytes("other"), Optional.empty());
    Secret mine = secret(PW, bytes("hunter2"), Optional.empty());
    List<ContainerFile> files = TaskContent.files(task, taskInputs(mine, other));

    assertThat(files).extracting(TaskContentTest::text).containsExactly("hunter2", "listen=80");
    assertThat(files.get(0))
        .isEqualTo(new ContainerFile(0, 5, 7, 256, bytes("hunter2"), Optional.empty()));
    assertThat(FileTargets.of(task.task().spec().orElseThrow().containerOrEmpty()))
        .containsExactly("/run/secrets/db", "/etc/app.conf");
    assertThat(files.toString() + taskInputs(mine)).doesNotContain("hunter2", "104, 117");
  }

  @Test
  void relative_targets_of_configs_begin_at_the_root_and_runtime_ones_are_no_files() {
    ConfigReference relative =
        new ConfigReference(
            Optional.of(target("app.conf", "0", 292)),
            Optional.empty(),
            Optional.of(CONF.value()),
            Optional.of("c"),
            Extra.NONE);
    ConfigReference runtime =
        new ConfigReference(
            Optional.empty(),
            Optional.of(new dev.waggle.model.spec.container.RuntimeTarget(Extra.NONE)),
            Optional.of(CONF.value()),
            Optional.of("c"),
            Extra.NONE);
    ContainerSpec container = ContainerSpec.of("a").withConfigs(List.of(runtime, relative));

    assertThat(FileTargets.of(container)).containsExactly("/app.conf");
    assertThat(TaskContent.files(task(container), taskInputs())).hasSize(1);
  }

  @Test
  void what_is_missing_or_malformed_ends_the_task_in_dockers_words() {
    assertThat(failure(using(use(PW, target("db", "0", 292))), taskInputs()))
        .isEqualTo("unable to get secret from secret store: secret " + PW + " not found");
    assertThat(
            failure(
                using(use(PW, target("db", "bob", 292))),
                taskInputs(secret(PW, bytes("x"), Optional.empty()))))
        .isEqualTo("strconv.Atoi: parsing \"bob\": invalid syntax");
  }

  @Test
  void a_templated_secret_is_expanded_for_its_task() {
    String text =
        "{{.Node.Hostname}} {{.Service.Name}} {{index .Service.Labels \"tier\"}} {{.Task.Slot}}"
            + " {{env \"E\"}} {{env \"T\"}} [{{env \"NO\"}}] {{secret \"db\"}}"
            + " {{config \"/etc/app.conf\"}}";
    List<ContainerFile> files =
        TaskContent.files(
            using(use(PW, target("db", "0", 292)), use(TEMPLATED, target("t", "0", 292))),
            taskInputs(
                secret(PW, bytes("{{hunter2}}"), Optional.empty()),
                secret(TEMPLATED, bytes(text), Optional.of("golang"))));

    assertThat(text(files.get(0))).as("not templated").isEqualTo("{{hunter2}}");
    assertThat(text(files.get(1))).isEqualTo("host1 web front 3 val 3 [] {{hunter2}} listen=80");
  }

  @Test
  void a_template_that_cannot_be_expanded_is_said_without_its_bytes() {
    String prefix = "unable to get secret from secret store: failed to expand templated secret ";
    AssignedTask task = using(use(TEMPLATED, target("t", "0", 292)));

    for (String text :
        List.of(
            "ab{{hush}}z",
            "{{.hush}}",
            "{{$hush}}",
            "{{1hush}}",
            "{{\"hush\" 1}}",
            "{{define \"hush\"}}",
            "{{template \"hush\"}}",
            "hush{{secret (secret \"t\")}}",
            "hush{{range secret \"t\"}}{{end}}")) {
      assertThat(failure(task, taskInputs(secret(TEMPLATED, bytes(text), Optional.of("golang")))))
          .startsWith(prefix + TEMPLATED + ": template: expansion:")
          .doesNotContain("hush");
    }
    assertThat(
            failure(task, taskInputs(secret(TEMPLATED, bytes("a\n{{.B}}"), Optional.of("golang")))))
        .endsWith(": template: expansion:2:2: it names a field that does not exist");
    assertThat(failure(task, taskInputs(secret(TEMPLATED, bytes("x"), Optional.of("nosuch")))))
        .isEqualTo(prefix + TEMPLATED + ": unrecognized template type");
  }

  @Test
  void bytes_that_are_not_templated_stay_as_they_are() {
    Payload binary = Payload.of(new byte[] {0, (byte) 0xff, 10, (byte) 0xc3});
    List<ContainerFile> files =
        TaskContent.files(
            using(use(PW, target("db", "0", 292))),
            taskInputs(secret(PW, binary, Optional.empty())));
    assertThat(files.get(0).bytes()).isEqualTo(binary);
  }

  @Test
  void the_templates_of_a_spec_are_expanded() {
    AssignedTask task =
        task(
            ContainerSpec.of("{{.Service.Name}}")
                .withEnv(List.of("A={{.Node.ID}}/{{.Task.Name}}", "{{.Service.Name}}", "B=c"))
                .withHostname("{{.Node.Hostname}}-{{.Task.Slot}}"));
    ContainerSpec expanded =
        TaskContent.expanded(task, taskInputs()).task().spec().orElseThrow().containerOrEmpty();

    assertThat(expanded.env().orElseThrow())
        .containsExactly("A=" + TestTasks.NODE + "/web.3." + task.id(), "{{.Service.Name}}", "B=c");
    assertThat(expanded.hostname()).contains("host1-3");
    assertThat(expanded.image()).as("is no template").contains("{{.Service.Name}}");
  }

  @Test
  void a_task_with_templates_waits_until_its_node_is_known() {
    AssignedTask task = task(ContainerSpec.of("a").withHostname("{{.Node.Hostname}}"));
    assertThatThrownBy(() -> TaskContent.expanded(task, TaskInputs.NOTHING))
        .isInstanceOfSatisfying(
            ContentFault.class, fault -> assertThat(fault.isTemporary()).isTrue());
    AssignedTask plain = task(ContainerSpec.of("a"));
    assertThat(TaskContent.expanded(plain, TaskInputs.NOTHING)).isSameAs(plain);
  }

  /** The work limit counts a lookup as one step. With a linear search, this takes minutes. */
  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void a_loop_does_not_search_the_spec_at_each_turn() {
    AssignedTask task =
        task(
            ContainerSpec.of("alpine")
                .withEnv(Collections.nCopies(100_000, "A=b"))
                .withSecrets(List.of(use(TEMPLATED, target("t", "0", 292)))));
    Payload loop = bytes("{{range 999999}}{{env `NO`}}{{end}}");
    assertThat(failure(task, taskInputs(secret(TEMPLATED, loop, Optional.of("golang")))))
        .contains("too much work");
  }

  @Test
  void a_directory_gets_the_mount_points_of_what_is_mounted_in_it() {
    AssignedTask task =
        task(
            EngineJson.api()
                .fromJson(
                    """
                    {"Mounts": [{"Target": "/c/var/cache"}, {"Target": "/other"}], "Configs": [
                      {"ConfigID": "%1$s", "File": {"Name": "/c", "UID": "0", "GID": "0", "Mode": 16749}},
                      {"ConfigID": "%1$s", "File": {"Name": "/c/key", "UID": "0", "GID": "0"}}]}
                    """
                        .formatted(CONF.value()),
                    ContainerSpec.class));
    Payload empty = new DirectoryArchive("conf", new TreeMap<>()).pack();
    assertThat(
            TaskContent.files(task, taskInputs(empty))
                .getFirst()
                .directory()
                .orElseThrow()
                .entries()
                .entrySet())
        .extracting(entry -> entry.getKey() + " " + entry.getValue().kind())
        .containsExactly("key FILE", "var DIRECTORY", "var/cache DIRECTORY");
    assertThat(failure(task, taskInputs())).contains("/c is no directory");
  }
}
