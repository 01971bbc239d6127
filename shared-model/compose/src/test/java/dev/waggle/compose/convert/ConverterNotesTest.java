package dev.waggle.compose.convert;

import static dev.waggle.compose.convert.Stacks.load;
import static dev.waggle.compose.convert.Stacks.source;
import static dev.waggle.compose.convert.Stacks.with;
import static dev.waggle.model.stack.Dialect.COMPOSE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.keys.Key;
import dev.waggle.compose.keys.KeyType;
import dev.waggle.compose.keys.Section;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConverterNotesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          enviroment: {A: hunter2} | web.enviroment | nearest is environment
          deploy: {resources: {limits: {cpu: 1}}} | limits.cpu | nearest is cpus
          replicas: 2 | web.replicas | key of deploy
          tty: hunter2 | tty | true or false
          mem_limit: 512 | mem_limit | at least 4m
          stop_grace_period: 10 | stop_grace_period | with units
          restart: hunter2 | restart | unless-stopped
          command: a 'hunter2 | command | open quote
          environment: {A: a, B: "{{hunter2"} | environment.B | template
          hostname: "{{.hunter2}}" | hostname | template
          volumes: ["/{{hunter2:/a"] | volumes | template
          labels: [{a: hunter2}] | labels[0] | quotes
          labels: {dev.waggle.cron: manual} | labels.dev.waggle.cron | deploy.labels
          healthcheck: {interval: 1ns} | healthcheck | 1ms
          ports: 80 | ports | a list
          ports: [{target: 1, mode: host, name: dev.waggle.host-ip=127.0.0.1}] | ports | ingress mode
          ports: [hunter2] | ports[0] | 8080:80
          ports: [70000] | ports[0].target | 65535
          ports: [{published: 80}] | ports[0] | needs target
          ports: ["1-2:1-3"] | ports[0] | as many
          ports: ["1-65535"] | ports[0] | too large
          ports: ["80:1", "80:2"] | ports | twice
          ports: [80] + deploy: {endpoint_mode: dnsrr} | ports | mode: host
          volumes: [hunter2:/a] | volumes[0] | top-level volumes
          volumes: [":/a"] | volumes[0] | empty part
          volumes: [{type: image, source: a, target: /a}] | volumes[0] | type volume
          volumes: [/a] + tmpfs: /a | volumes | same target
          volumes_from: [db] | volumes_from | named volumes
          networks: [hunter2] | networks[0] | top-level networks
          network_mode: service:db | network_mode | through networks
          secrets: [hunter2] | secrets[0] | top-level secrets
          pid: hunter2 | pid | only host
          runtime: a --privileged | runtime | name of a runtime
          depends_on: [hunter2] | depends_on[0] | no service
          /  a: {image: a, depends_on: [b]} + /  b: {image: b, depends_on: [a]} | a.depends_on | circle of a, b
          deploy: {mode: global, replicas: 1} | deploy.replicas | remove
          deploy: {replicas: 100001} | deploy.replicas | 100000
          deploy: {mode: global-job, update_config: {}} | update_config | a job
          deploy: {placement: {constraints: [hunter2]}} | constraints[0] | ==
          /  a: {build: .} | a.build | add image
          /  a: {} | services.a | needs an image
          /  a: {image: "hunter2:"} | a.image | such as
          /  a.b: {image: a} | services.a.b | rename
          /secrets: {a: {}} | secrets.a | exactly one
          /configs: {a: {content: a, name: "hunter2!"}} | a.name | invalid name
          /configs: {a: {content: a, name: c}, b: {content: b, name: c}} | configs.b | rename
          /networks: {default: {ipam: {config: [{subnet: hunter2}]}}} | ipam.config | subnet
          """)
  void a_mistake_is_one_error_with_its_line_and_without_its_value(
      String entry, String key, String text) {
    assertOneNote(Note.Level.ERROR, entry, key, text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          build: . | web.build | pulls the image
          external_links: [db] + x-own: 1 + expose: [80] | web.external_links | by name
          links: [hunter2] | links[0] | correct the name
          links: ["db:web"] | links[0] | choose another
          links: [db] + network_mode: bridge | links[0] | shared network
          ports: ["127.0.0.1:80:81", "80:80"] | ports[0] | 80/tcp twice
          ports: ["127.0.0.1:80:80"] + deploy: {endpoint_mode: dnsrr} | ports[0] | remove deploy.endpoint_mode
          networks: {default: {ipv4_address: 10.0.0.9}} | default.ipv4_address | no effect
          ports: ["[::1]:80:80"] | ports[0] | not published
          ports: [80] + network_mode: host | ports | no effect
          command: a; hunter2 | command | sh -c
          volumes: [data] | volumes[0] | slash
          tmpfs: /a:uid=1 | tmpfs | only the options
          depends_on: [a] + /  a: {image: a, scale: 0} | depends_on[0] | 0 replicas
          gpus: [{count: 1}] | count | all GPUs
          /volumes: {a: {external: true, driver: b}} | a.driver | external
          """)
  void what_has_no_effect_is_a_warning(String entry, String key, String text) {
    assertOneNote(Note.Level.WARNING, entry, key, text);
  }

  private static boolean hasKeyAndRemedy(Note note) {
    return !note.key().isEmpty() && note.text().matches(".+[:;] [a-z-].+");
  }

  private static void assertOneNote(Note.Level level, String entry, String key, String text) {
    List<Note> notes = load(COMPOSE, source(with(entry))).notes();

    assertThat(notes)
        .filteredOn(note -> note.level() != Note.Level.INFO)
        .extracting(Note::level)
        .containsExactly(level);
    assertThat(notes.getFirst()).matches(note -> note.isError() || hasKeyAndRemedy(note));
    assertThat(notes.getFirst().format())
        .startsWith("compose.yaml:5: ")
        .contains(key + ": ", text)
        .doesNotContain("hunter2");
  }

  @Test
  void any_value_at_any_key_gives_specs_or_a_located_note() {
    for (int seed = 0; seed < Integer.getInteger("waggle.compose.seeds", 100); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String yaml =
          Stream.of("service", "network", "volume", "secret", "config")
              .map(kind -> kind + "s: {a: " + section(definition(kind), random) + "}\n")
              .collect(Collectors.joining());

      assertThat(load(Dialect.values()[seed % 2], source(yaml, "a", "a")).notes())
          .as(yaml)
          .allMatch(note -> note.line() > 0 && !note.text().startsWith("a manager would"))
          .filteredOn(note -> note.level() == Note.Level.WARNING)
          .allMatch(ConverterNotesTest::hasKeyAndRemedy);
    }
  }

  private static Section definition(String kind) {
    return (Section) ((KeyType.ByName) Section.FILE.byName.get(kind + "s").type()).item();
  }

  private static String section(Section section, SplittableRandom random) {
    return new TreeMap<>(section.byName)
        .entrySet().stream()
            .filter(key -> isChecked(key.getValue()) && random.nextInt(3) > 0)
            .map(key -> key.getKey() + ": " + value(key.getValue().type(), random))
            .collect(Collectors.joining(", ", "{", "}"));
  }

  private static boolean isChecked(Key key) {
    return key.type() != KeyType.Special.ANY || key.effect() != Key.Effect.READ;
  }

  private static String value(KeyType type, SplittableRandom random) {
    String[] odd =
        "a;a;1;0;-1;1e99;99999999999999999999;true;null;'';[];{};[[a]];[null];{a: null};'{{';'./a:/a';':';1s;bind;volume;tmpfs;'\"';'a\\'"
            .split(";");
    if (type == KeyType.Special.PAIRS) {
      return random.nextInt(5) == 0 ? "{a: '{{'}" : "[a]";
    } else if (random.nextInt(5) == 0) {
      return odd[random.nextInt(odd.length)];
    } else if (type instanceof KeyType.ByName byName) {
      return "{a: %s}".formatted(value(byName.item(), random));
    } else if (type instanceof KeyType.ListOf list) {
      return "[%s]".formatted(value(list.item(), random));
    }
    KeyType mapping = type instanceof KeyType.Either either ? either.mapping() : type;
    return mapping instanceof Section section
        ? section(section, random)
        : odd[random.nextInt(odd.length)];
  }
}
