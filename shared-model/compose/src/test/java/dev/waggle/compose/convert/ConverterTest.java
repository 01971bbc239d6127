package dev.waggle.compose.convert;

import static dev.waggle.compose.convert.Stacks.json;
import static dev.waggle.compose.convert.Stacks.load;
import static dev.waggle.compose.convert.Stacks.source;
import static dev.waggle.compose.convert.Stacks.with;
import static dev.waggle.model.stack.Dialect.COMPOSE;
import static dev.waggle.model.stack.Dialect.DOCKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.LoadedStack;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ConverterTest {
  /** The JSON is what docker 28.5 sent, without ids and the networks' empty fields. */
  @ParameterizedTest
  @EnumSource
  void the_specs_are_those_of_docker_stack_deploy(Dialect dialect) throws IOException {
    LoadedStack loaded =
        load(dialect, source(Stacks.resource("docker-keys.yaml"), "f.txt", "hello\n"));
    StackSpecs sent =
        EngineJson.api().fromJson(Stacks.resource("docker-keys.json"), StackSpecs.class);

    assertThat(loaded.notes()).noneMatch(Note::isError);
    assertThat(stored(loaded.specs())).isEqualTo(stored(sent));
    assertThat(loaded.places().get("demo_web").line()).isEqualTo(2);
  }

  private static StackSpecs stored(StackSpecs specs) {
    return specs.withServices(
        specs.services().stream().map(one -> SpecNormalizer.service(one, () -> "")).toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mem_limit: 8m + cpus: 2 + deploy: {resources: {limits: {cpus: 1}}} | NanoCPUs:1000000000,MemoryBytes:8388608
          mem_reservation: 4m + pids_limit: 7 | Limits:{Pids:7},Reservations:{MemoryBytes:4194304}
          scale: 3 | Replicas:3
          tty: "yes" | TTY:true
          group_add: [10, video] | Groups:[10,video]
          dns_opt: [use-vc] | DNSConfig:{Options:[use-vc]}
          deploy: {restart_policy: {condition: always}} | Condition:any
          depends_on: {db: {condition: service_healthy}} | depends-on:db
          depends_on: {db: {condition: service_completed_successfully}} | ReplicatedJob
          depends_on: {db: {condition: service_started}} + deploy: {labels: {dev.waggle.depends-on: /x}} | depends-on:/x,db
          device_cgroup_rules: ["c 1:* rw"] | run:--device-cgroup-rule 'c 1:* rw'
          gpus: all + deploy: {labels: ['dev.waggle.run="--pid host"']} | run:--gpus all --pid host
          deploy: {resources: {reservations: {devices: [{device_ids: ["1"]}]}}} | --device nvidia.com/gpu=1
          secrets: [{source: a, mode: "0440"}] + /secrets: {a: {external: true}} | Mode:288
          /configs: {a: {content: abc}} | Data:YWJj
          /networks: {default: {ipam: {config: [{subnet: 10.1.0.0/16, ip_range: 10.1.1.0/24}]}}} | IPRange:10.1.1.0/24
          """)
  void what_docker_refuses_works_in_both_dialects(String entry, String part) {
    for (Dialect dialect : Dialect.values()) {
      LoadedStack loaded = load(dialect, source(with(entry)));

      assertThat(loaded.notes()).allMatch(note -> note.level() == Note.Level.INFO);
      assertThat(json(loaded)).contains(part);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          restart: "no" | Condition:none
          command: a && b | Args:[a]
          command: a 2>b | Args:[a]
          command: "a #b" | Args:[a,#b]
          command: a $$(b c) | Args:[a,$(b c)]
          tmpfs: /run:size=1k,mode=700,exec | SizeBytes:1024,Mode:448,Options:[[exec]]
          command: a b\\tc | Args:[a,b\\tc]
          oom_score_adj: -5 | OomScoreAdj:-5
          depends_on: [db] | depends-on:db
          container_name: www | Aliases:[web,www]
          network_mode: host | Networks:[{Target:host}]
          privileged: true + shm_size: 1gb + devices: [/dev/a:/dev/b] | --privileged --shm-size 1gb --device /dev/a:/dev/b
          volumes: [./data:/data] | Source:/project/data,Target:/data,BindOptions:{CreateMountpoint:true}
          volumes: [{type: bind, source: /a, target: /a, bind: {recursive: disabled}}] | NonRecursive:true
          secrets: [{source: a, mode: $MODE}] + /secrets: {a: {external: true}} | Mode:288
          /networks: {default: {driver: bridge}} | Driver:overlay
          """)
  void dialect_docker_warns_where_compose_differs(String entry, String part) {
    LoadedStack docker = load(DOCKER, source(with(entry)));
    LoadedStack compose = load(COMPOSE, source(with(entry)));

    assertThat(compose.notes()).noneMatch(Note::isError);
    assertThat(json(compose)).contains(part);
    assertThat(json(docker)).doesNotContain(part);
    assertThat(docker.notes())
        .allMatch(note -> note.level() == Note.Level.WARNING)
        .anyMatch(note -> note.line() == 5);
  }

  @Test
  void dialect_docker_drops_lists_of_dependencies_that_were_merged() {
    String yaml = with("depends_on: [db]");
    StackSource two = source(yaml, "b.yaml", yaml).withCompose(List.of("compose.yaml", "b.yaml"));

    assertThat(json(load(DOCKER, two))).contains("demo_web").doesNotContain("depends-on");
    assertThat(json(load(COMPOSE, two))).contains("depends-on:db");
  }

  @Test
  void a_variable_supplies_a_secret() {
    LoadedStack loaded = load(COMPOSE, source(with("/secrets: {a: {environment: TOKEN}}")));

    assertThat(loaded.specs().secrets().getFirst().data()).contains(Stacks.bytes("hunter2"));
    assertThat(loaded.kept().supplies())
        .containsExactly(
            new PayloadOrigin(new Input(Input.Kind.VARIABLE, "TOKEN"), true, "demo_a"));
  }

  @ParameterizedTest
  @CsvSource({"é t.conf, a, 444", "start, #!/bin/sh, 555", "a.sh, echo, 555", "app, \177ELF, 555"})
  void a_mounted_file_becomes_one_config_and_a_program_stays_runnable(
      String path, String content, String mode) {
    LoadedStack loaded =
        load(
            COMPOSE,
            source(with("volumes: [./%1$s:/a:ro, ./%1$s:/b]".formatted(path)), path, content));

    assertThat(loaded.notes())
        .extracting(Note::level)
        .containsExactly(Note.Level.WARNING, Note.Level.INFO);
    assertThat(json(loaded))
        .contains("Name:/b,UID:0,GID:0,Mode:" + Long.parseLong(mode, 8))
        .doesNotContain("Mounts");
    assertThat(loaded.specs().configs()).hasSize(1);
    assertThat(loaded.kept().supplies())
        .extracting(one -> one.input().name())
        .containsExactly(path);
  }

  @Test
  void names_of_mounted_files_are_valid_distinct_and_stable() {
    String name = "x".repeat(99);
    String yaml = with("volumes: [./é t.conf:/a, ./a/%1$s:/b, ./b/%1$s:/c]".formatted(name));
    LoadedStack loaded =
        load(COMPOSE, source(yaml, "é t.conf", "1", "a/" + name, "1", "b/" + name, "1"));

    assertThat(loaded.specs().configs())
        .hasSize(3)
        .allMatch(one -> SpecValidator.config(one).isEmpty())
        .extracting(ConfigSpec::nameOrEmpty)
        .contains("demo_e-t.conf-48a8612cb8da");
  }

  @Test
  void a_file_that_is_empty_too_large_or_outside_stays_a_bind() {
    String yaml = with("volumes: [./a:/a, ./b:/b, ../c:/c]");
    LoadedStack loaded =
        load(COMPOSE, source(yaml, "a", "", "b", "x".repeat(1_024_000), "../c", "1"));

    assertThat(json(loaded))
        .contains("Source:/project/a,", "Source:/project/b,", "Source:/c,", "Configs:[]");
  }

  @Test
  void pasted_text_has_no_relative_binds_but_asks_for_files() {
    StackSource source = source(with("volumes: [./data:/a, ./app.conf:/b]"));
    LoadedStack loaded = load(COMPOSE, source.withDirectory(Optional.empty()));

    assertThat(loaded.notes())
        .allMatch(Note::isError)
        .extracting(Note::key)
        .contains("services.web.volumes[0]");
    assertThat(loaded.missing()).containsExactly(new Input(Input.Kind.FILE, "app.conf"));
  }

  @Test
  void cluster_mounts_are_named_as_by_docker_and_create_nothing() {
    String yaml =
        with(
            "volumes: [{type: cluster, source: v, target: /v}, {type: cluster, source: 'group:g', target: /g}] + /volumes: {v: {x-cluster-spec: {group: g}}}");
    LoadedStack loaded = load(COMPOSE, source(yaml));
    assertThat(json(loaded))
        .contains(
            "{Type:cluster,Source:demo_v,Target:/v}", "{Type:cluster,Source:group:g,Target:/g}");
    assertThat(loaded.notes()).noneMatch(Note::isError).extracting(Note::key).contains("volumes.v");
  }
}
