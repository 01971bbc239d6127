package dev.waggle.compose.export;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.validation.SpecNormalizer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ComposeExportTest {
  private static final String SMALL = "services: {web: {image: nginx}}";
  private static final String LARGE =
      """
      services:
        web:
          image: nginx
          entrypoint: [sh, -c]
          command: ["echo $$HOME\\n", "", "no", "0440", "a: #b"]
          environment: {A: "1.10", B: "$${C}", UNSET: null, EMPTY: ""}
          labels: {a$b: "$$", date: "2024-01-01", "null": "~"}
          hostname: "{{.Node.ID}}"
          container_name: front
          working_dir: /app
          user: "1000"
          group_add: ["44"]
          init: false
          tty: true
          stdin_open: true
          read_only: true
          stop_signal: SIGINT
          stop_grace_period: 1m1ms
          healthcheck: {test: "true", interval: 1s, timeout: 2s, retries: 3, start_period: 4s}
          extra_hosts: ["a:10.0.0.1", "b:::1"]
          dns: 10.0.0.2
          dns_search: shop.test
          dns_opt: ["ndots:2"]
          sysctls: {net.core.somaxconn: 1024}
          cap_add: [NET_ADMIN]
          cap_drop: [ALL]
          ulimits: {nofile: {soft: 1, hard: 2}, memlock: -1, core: 0}
          oom_score_adj: -5
          shm_size: 1g
          tmpfs: ["/run:size=1m,mode=1777", "/bin:exec,ro,size=1m,mode=755", /tmp]
          ports: ["80", "53:53/udp", {target: 1, published: 2, mode: host, name: one}]
          logging: {driver: local, options: {max-file: "3"}}
          volumes: ["data:/a:nocopy", "other:/b:ro", /c, "/d:/d:rshared", "./e:/e"]
          secrets: [key, {source: key, target: again, uid: "1", mode: 0400}]
          configs: [site]
          networks: {default: {aliases: [www, web]}, back: null, edge: null}
          depends_on: {job: {condition: service_completed_successfully}}
          deploy:
            replicas: 0
            placement:
              constraints: [node.role==worker]
              preferences: [spread: node.labels.zone]
              max_replicas_per_node: 2
            resources:
              limits: {cpus: "0.29", memory: 1G, pids: 9}
              reservations:
                memory: 5000k
                generic_resources: [discrete_resource_spec: {kind: gpu, value: 1}]
            restart_policy: {delay: 0s, max_attempts: 2, window: 1h}
            update_config: {parallelism: 0, max_failure_ratio: 0.1, order: start-first}
            rollback_config: {delay: 1s, monitor: 2s, failure_action: continue}
        job: {image: "job:1", healthcheck: {disable: true}, deploy: {endpoint_mode: dnsrr}}
        jobs: {image: job, volumes: [{type: bind, source: /a, target: /a, bind: {recursive: writable}}],
          deploy: {mode: replicated-job, replicas: 3}}
        agent: {image: agent, network_mode: host, deploy: {mode: global}}
      networks:
        back: {name: back, internal: true, ipam: {config: [subnet: 10.9.0.0/24]}}
        edge: {external: true}
      volumes:
        data: {driver: local, driver_opts: {type: nfs}, labels: [a=b]}
        other: {external: true, name: data}
      secrets:
        key: {environment: KEY}
      configs:
        site: {content: squeamish}
      """;

  @ParameterizedTest
  @EnumSource(Dialect.class)
  void an_export_loads_as_the_specs_that_run(Dialect dialect) {
    StackSpecs running = load(dialect, LARGE);
    String yaml = ComposeExport.of("shop", dialect, running, Optional.empty());
    assertThat(yaml).doesNotContain("#   ", "squeamish");
    assertThat(yaml.contains("\nname: shop\n")).isEqualTo(dialect == Dialect.COMPOSE);
    assertThat(load(dialect, yaml))
        .isEqualTo(running.withSecrets(List.of()).withConfigs(List.of()));
  }

  @Test
  void what_loading_adds_is_left_out() {
    assertThat(exportWith("\"ForceUpdate\":0", "\"ForceUpdate\":3"))
        .doesNotContain("#   ", "com.docker", "aliases", "isolation", "latest", "shop_");
  }

  @ParameterizedTest
  @CsvSource({"nginx:latest, false", "nginx, false", "nginx:2, true"})
  void a_digest_is_written_only_for_an_image_that_the_file_did_not_name(
      String image, boolean written) {
    String yaml = exportWith("nginx:latest", image + "@sha256:" + "a".repeat(64));
    assertThat(yaml.contains("@sha256:")).as(yaml).isEqualTo(written);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "Resources":{ | "Resources":{"SwapBytes":1 | service shop_web.TaskTemplate.Resources.SwapBytes
          "Runtime"     | "a\\nb":1,"Runtime"        | service shop_web.TaskTemplate.a?b
          "shop_web"    | "web"                      | service web.Name
          "overlay"     | "overlay","New":1 | network shop_default.New
          """)
  void a_field_without_a_key_is_listed_at_the_top(String from, String to, String field) {
    assertThat(exportWith(from, to).lines().takeWhile(line -> line.startsWith("#")))
        .contains("#   " + field);
  }

  @ParameterizedTest
  @EnumSource(Dialect.class)
  void each_service_of_a_stack_can_be_written_alone(Dialect dialect) {
    StackSpecs running = load(dialect, LARGE);
    for (ServiceSpec spec : running.services()) {
      String yaml =
          ComposeExport.ofService(
              "shop", dialect, running.withServices(List.of(spec)), Optional.empty());
      assertThat(yaml).doesNotContain("#   ");
      assertThat(load(dialect, yaml).services()).containsExactly(spec);
    }
  }

  @Test
  void a_service_outside_stacks_lists_only_what_is_really_lost() {
    assertThat(lenient(""))
        .isEqualTo(
            """
            # Dialect: compose. Secrets and configs are external.
            services:
              web:
                image: nginx:1
                deploy:
                  replicas: 1
            """);
    assertThat(lenient(",'Resources':{'Limits':{},'Reservations':{}},'Placement':{}"))
        .isEqualTo(lenient(""));
    assertThat(lenient(",'Networks':[{'Target':'front'}]"))
        .contains("front:\n    external: true")
        .doesNotContain("#   ");
    assertThat(lenient(",'Resources':{'SwapBytes':1}"))
        .contains("#   TaskTemplate.Resources.SwapBytes\n");
  }

  @Test
  void a_reservation_of_pids_has_no_key() {
    assertThat(lenient(",'Resources':{'Reservations':{'MemoryBytes':8388608,'Pids':5}}"))
        .contains("#   TaskTemplate.Resources.Reservations.Pids\n", "8M")
        .doesNotContain("pids", "Mend these keys");
  }

  @Test
  void neither_the_order_of_variables_nor_a_plain_volume_counts_as_lost() {
    assertThat(
            lenient(
                ",'Env':['B=1','A'],'Mounts':[{'Type':'volume','Source':'v','Target':'/v'}]", ""))
        .doesNotContain("#   ");
  }

  private static String lenient(String task) {
    return lenient("", task);
  }

  private static String lenient(String container, String task) {
    String json =
        "{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'nginx:1'%s}%s}}"
            .formatted(container, task)
            .replace('\'', '"');
    ServiceSpec spec =
        EngineJson.api().fromJson(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    return ComposeExport.ofService(
        "",
        Dialect.COMPOSE,
        new StackSpecs(
            List.of(SpecNormalizer.service(spec, () -> "")), List.of(), List.of(), List.of()),
        Optional.empty());
  }

  /** The export of a small stack after a change of its JSON. */
  private static String exportWith(String from, String to) {
    String json = EngineJson.api().toJson(load(Dialect.COMPOSE, SMALL));
    assertThat(json).contains(from);
    byte[] changed = json.replace(from, to).getBytes(StandardCharsets.UTF_8);
    return ComposeExport.of(
        "shop",
        Dialect.COMPOSE,
        EngineJson.api().fromJson(changed, StackSpecs.class),
        Optional.empty());
  }

  private static StackSpecs load(Dialect dialect, String yaml) {
    Map<String, Payload> files =
        Map.of("compose.yaml", Payload.of(yaml.getBytes(StandardCharsets.UTF_8)));
    StackSource source =
        new StackSource(
            List.of(),
            List.of(),
            List.of(),
            Optional.of("/shop"),
            files,
            Map.of("KEY", "squeamish"));
    LoadedStack loaded =
        ComposeLoader.load(Optional.of("shop"), dialect, source, Sources.of(source));
    assertThat(loaded.notes()).filteredOn(Note::isError).isEmpty();
    return loaded
        .specs()
        .withServices(
            loaded.specs().services().stream()
                .map(spec -> SpecNormalizer.service(spec, () -> ""))
                .sorted(Comparator.comparing(ServiceSpec::nameOrEmpty))
                .toList());
  }

  @Test
  void a_cluster_volume_is_declared_and_a_group_is_not() {
    StackSpecs specs =
        load(
            Dialect.COMPOSE,
            "{services: {db: {image: db, volumes: [{type: cluster, source: v, target: /v}, {type: cluster, source: 'group:g', target: /g}]}}, volumes: {v: {}}}");
    assertThat(
            load(
                    Dialect.COMPOSE,
                    ComposeExport.of("shop", Dialect.COMPOSE, specs, Optional.empty()))
                .services())
        .isEqualTo(specs.services());
  }
}
