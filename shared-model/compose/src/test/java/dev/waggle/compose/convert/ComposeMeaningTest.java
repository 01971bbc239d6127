package dev.waggle.compose.convert;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.compose.export.ComposeExport;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.stack.StackSpecs;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys that a swarm has no counterpart for. */
class ComposeMeaningTest {
  private static LoadedStack load(String yaml) {
    StackSource source = Stacks.source(yaml);
    LoadedStack loaded =
        ComposeLoader.load("demo", Dialect.COMPOSE, source, Sources.of(source), Set.of());
    assertThat(loaded.notes()).noneMatch(Note::isError);
    return loaded;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ports: ["127.0.0.2:53-54:63-64/udp"] | host-ip=127.0.0.2,Protocol:udp,TargetPort:64,PublishedPort:54
          ports: ["127.0.0.1::1", "127.0.0.1::2"] | host-ip=127.0.0.1,Protocol:tcp,TargetPort:2
          ports: [{target: 1, host_ip: 127.0.0.1, mode: host}] | TargetPort:1,PublishMode:ingress
          links: ["db:database"] | Aliases:[database,db]
          entrypoint: [] | Command:[]
          links: [db, web] | depends-on:db,dev
          container_name: site + networks: {default: {aliases: [www, db]}} | own-names:web,site,www}
          scale: 2 + container_name: site + healthcheck: {test: wget http://site:80/} | own-names:site}
          healthcheck: {test: a, interval: 10s, retries: 5} | StartPeriod:60000000000
          healthcheck: {test: a, interval: 2s} | StartInterval:2000000000
          """)
  void a_deploy_adds(String entry, String json) {
    LoadedStack loaded = load(Stacks.with(entry));
    assertThat(Stacks.json(loaded)).contains(json);
    assertThat(loaded.notes()).allMatch(note -> note.level() == Note.Level.INFO);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ports: ["10.0.0.1:80:80", "[::1]:81:80", "127.0.0.256:82:80"] | TargetPort
          scale: 2 | own-names:web
          deploy: {endpoint_mode: dnsrr} | own-names:web
          healthcheck: {test: a} | StartPeriod
          healthcheck: {interval: 1s} | StartPeriod
          healthcheck: {test: a, interval: 1s} + deploy: {update_config: {}} | StartPeriod
          links: [db] + depends_on: {db: {condition: service_started, required: false}} | depends-on
          """)
  void a_deploy_leaves_out(String entry, String json) {
    assertThat(Stacks.json(load(Stacks.with(entry)))).doesNotContain(json);
  }

  @Test
  void an_export_keeps_a_port_on_loopback() {
    StackSpecs specs = load(Stacks.with("ports: ['127.0.0.1:80:80'] + links: ['db:sql']")).specs();
    String yaml = ComposeExport.of("demo", Dialect.COMPOSE, specs, Optional.empty());
    assertThat(yaml).contains("host_ip").doesNotContain("host-ip", "cannot say");
    assertThat(Stacks.json(load(yaml))).contains("host-ip=127.0.0.1");
  }

  @Test
  void the_dialect_docker_honours_a_ports_address_or_refuses() {
    assertThat(Stacks.json(asDocker("127.0.0.1"))).contains("host-ip=127.0.0.1");
    assertThat(asDocker("10.0.0.1").notes())
        .anyMatch(note -> note.isError() && note.text().contains("remove the address"));
  }

  private static LoadedStack asDocker(String address) {
    StackSource source = Stacks.source(Stacks.with("ports: ['" + address + ":8091:80']"));
    return ComposeLoader.load("demo", Dialect.DOCKER, source, Sources.of(source), Set.of());
  }

  @Test
  void labels_for_traefik_get_a_note_that_strict_passes() {
    assertThat(load(Stacks.with("labels: [traefik.enable=true]")).notes())
        .singleElement()
        .matches(note -> !note.strict().isError() && note.text().contains("deploy.labels"));
  }

  @Test
  void a_network_may_have_a_dot_in_its_key() {
    assertThat(Stacks.json(load(Stacks.with("networks: [a.b] + /networks: {a.b: {}}"))))
        .contains("Target:demo_a_dot_b");
  }

  @Test
  void a_label_for_selinux_is_no_warning() {
    String yaml =
        Stacks.with("volumes: [/a:/a:Z, {type: bind, source: /b, target: /b, bind: {selinux: z}}]");
    assertThat(load(yaml).notes()).extracting(Note::level).containsOnly(Note.Level.INFO);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          curl localhost/web/1 | false
          web members | false
          pg_isready -U web | false
          psql web://web:123@localhost/web | false
          psql sql://me@web/db | true
          [CMD, pg_isready, -h, web] | true
          mysqladmin ping --host="web" | true
          nc -z web 80 | true
          probe -addr=web:80 | true
          curl -f web/health | true
          echo >/dev/tcp/web/80 | true
          """)
  void replicas_get_a_name_only_if_their_check_calls_it_as_a_host(String test, boolean calls) {
    String json = Stacks.json(load(Stacks.with("scale: 2 + healthcheck: +   test: " + test)));
    assertThat(json.contains("own-names:web")).isEqualTo(calls);
  }

  @ParameterizedTest
  @CsvSource({"db2, db2:sql, false", "sql, sql, false", "db2, db2, true"})
  void an_alias_never_misleads_a_third_service(String other, String link, boolean isGiven) {
    String yaml =
        """
        networks: {n1: {}, n2: {}}
        services:
          a: {image: a, networks: [n1], links: ['db1:sql']}
          b: {image: b, networks: [n1, n2], links: ['%2$s']}
          c: {image: c, networks: [n2], links: ['%1$s:sql']}
          db1: {image: db, networks: [n1]}
          %1$s: {image: db, networks: [n2]}
        """
            .formatted(other, link);
    String json = Stacks.json(load(yaml));
    assertThat(json.contains("Aliases:[sql,db1]")).isEqualTo(isGiven);
    assertThat(json).contains("demo_n2,Aliases:[sql");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "/demo_a"})
  void a_link_closes_no_cycle_with_a_written_label(String name) {
    String yaml =
        "services: {a: {image: a, links: [b]}, b: {image: b, deploy: {labels: {dev.waggle.depends-on: %s}}}}"
            .formatted(name);
    assertThat(Stacks.json(load(yaml))).doesNotContain("depends-on:b");
  }

  @Test
  void links_beyond_the_limit_give_no_start_order() {
    List<String> names = IntStream.rangeClosed(1, 20).mapToObj(i -> "s" + i).toList();
    String yaml =
        Stacks.with("deploy: {labels: {dev.waggle.depends-on: db}} + links: " + names)
            + names.stream()
                .map(name -> "\n  " + name + ": {image: a}")
                .collect(Collectors.joining());
    assertThat(load(yaml).notes())
        .singleElement()
        .matches(note -> note.text().contains("no start order"));
  }
}
