package dev.waggle.compose;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.stack.Dialect;
import dev.waggle.testing.SeedShare;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The loader must not crash on damaged files, and must give manager and CLI the same result. */
@Tag(SeedShare.TAG)
class DamagedFilesPropertyTest {
  private static final List<String> PIECES =
      List.of(
          ("|[]|{}|~|[[a]]|[{}]|[~]|{a: [b]}|{a: }|-1|1e99|99999999999999999999|true|''|*base|!reset |!override |!!int |!!binary |"
                  + "&base |<<: |\n---\n|\n|\t| |: |- |? |'|\"|\\|$|${|}|[|,|#|=|%|>|..|/|\0|\377|web|compose.yaml")
              .split("\\|", -1));
  private static final Pattern VALUE =
      Pattern.compile("(?<=: |- |=)(\\[[^\\]\n]*]|\\{[^}\n]*}|[^,}\n]+)");

  private static Folder project() {
    return Folder.of(
            """
            name: shop
            include:
              - {path: [db/compose.yaml], env_file: db/vars, project_directory: db}
            x-base: &base
              restart: on-failure:3
              logging: {driver: local, options: {max-size: 1m}}
            services:
              web:
                <<: *base
                image: web:${TAG:-1}
                extends: {file: db/compose.yaml, service: db}
                command: serve --password "hunter2"
                env_file: [{path: web.env, required: true}]
                label_file: web.env
                environment:
                  - PASSWORD=hunter2
                  - TOKEN=${TOKEN}
                ports: ["80-81:80-81", {target: 53, protocol: udp}]
                volumes: [./db:/db, ./site.conf:/c:ro, {type: bind, source: ~/a, target: /a}]
                extra_hosts: {a: 10.0.0.1}
                depends_on: [db]
                networks: [back]
                secrets: [key, {source: token, mode: 0440}]
                healthcheck: {test: [CMD, ok], interval: 5s}
                deploy: {replicas: 2, resources: {limits: {cpus: 0.5, memory: 1G}}}
              debug: {image: debug, profiles: [debug]}
            networks:
              back: {ipam: {config: [{subnet: 10.1.0.0/24}]}}
            secrets:
              key: {file: key}
              token: {environment: SECRET}
            """)
        .file(
            "compose.override.yaml",
            """
            services:
              web:
                environment: {LEVEL: 1.10}
                ports: ["81:81"]
                volumes: [/b:/a]
                extra_hosts: ["b:10.0.0.2"]
                depends_on: {db: {condition: service_healthy}}
                networks: {back: {aliases: [www]}}
                logging: {options: {max-file: "2"}}
                healthcheck: {test: ok}
                user: !reset null
            networks:
              back: {ipam: {config: [{subnet: 10.1.0.0/24}]}}
            """)
        .file("db/compose.yaml", "services:\n  db:\n    image: db\n    user: ${WHO-db}\n")
        .file("db/vars", "WHO=ann\n")
        .file(".env", "TAG=2\nexport OTHER='hunter2'\n")
        .file("web.env", "A=\"hunter2\"\nB=$A # c\n")
        .file("key", "hunter2")
        .file("site.conf", "listen")
        .set("TOKEN", "hunter2")
        .set("SECRET", "hunter2")
        .set("HOME", "/home");
  }

  @Test
  void the_whole_project_loads_and_so_does_its_rendering() {
    for (Dialect dialect : Dialect.values()) {
      Folder folder = project().in(dialect);
      Folder rendered =
          project()
              .in(dialect)
              .file("compose.yaml", folder.yaml())
              .file("compose.override.yaml", "");
      assertThat(rendered.load().specs()).isEqualTo(folder.load().specs());
    }
  }

  @Test
  void damage_gives_a_result_or_a_note_without_a_password() {
    SeedShare.current()
        .of(0, Long.getLong("waggle.compose.seeds", 1600))
        .forEach(seed -> {
          try {
            check(new SplittableRandom(seed));
          } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e, e);
          }
        });
  }

  private static void check(SplittableRandom random) {
    Folder folder = project().in(pick(List.of(Dialect.values()), random));
    for (int i = random.nextInt(3); i >= 0; i--) {
      String path =
          pick(
              random.nextInt(4) == 0
                  ? List.copyOf(folder.files.keySet())
                  : List.of("compose.yaml", "compose.override.yaml"),
              random);
      String text = new String(Objects.requireNonNull(folder.files.get(path)).bytes(), ISO_8859_1);
      folder.file(path, damaged(text, random).getBytes(ISO_8859_1));
    }
    LoadedStack loaded = folder.load();
    assertThat(loaded.notes() + " " + loaded.missing()).doesNotContain("hunter2");
    if (!loaded.isRefused()) {
      assertThat(loaded.missing()).isEmpty();
      assertThat(folder.load(folder.touched())).isEqualTo(loaded);
    }
  }

  /** Most damage replaces a whole value, so that it gets past the parser. */
  private static String damaged(String text, SplittableRandom random) {
    int start = random.nextInt(text.length() + 1);
    int end = Math.min(text.length(), start + random.nextInt(4));
    Matcher value = VALUE.matcher(text);
    if (random.nextInt(3) > 0 && value.find(start)) {
      start = value.start();
      end = random.nextInt(5) == 0 ? start : value.end();
    }
    return text.substring(0, start)
        + pick(random.nextBoolean() ? PIECES.subList(0, 17) : PIECES, random)
        + text.substring(end);
  }

  private static <T> T pick(List<T> list, SplittableRandom random) {
    return list.get(random.nextInt(list.size()));
  }
}
