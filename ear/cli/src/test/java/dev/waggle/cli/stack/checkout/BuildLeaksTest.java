package dev.waggle.cli.stack.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A script in place of docker fails each build that is not refused. */
class BuildLeaksTest {
  private final Session user;

  BuildLeaksTest(@TempDir Path home) throws IOException {
    user = new Session(home);
    Path docker = Files.writeString(home.resolve("docker"), "#!/bin/sh\n[ $1 = buildx ]");
    assertThat(docker.toFile().setExecutable(true)).isTrue();
    user.answer("/services", Session.json(200, "[]"));
    user.file("compose.yaml", "services: {web: {build: .}}");
    user.file("Dockerfile", "FROM base\nCOPY . /app");
    files(".env");
  }

  private void files(String... names) throws IOException {
    for (String name : names) {
      Files.createDirectories(user.project.resolve(name).getParent());
      user.file(name, "A=b");
    }
  }

  private void shell(String line) throws IOException {
    assertThat(
            new ProcessBuilder("sh", "-c", line)
                .directory(user.project.toFile())
                .start()
                .onExit()
                .join()
                .exitValue())
        .isZero();
  }

  /** The lines that the refusal gives. */
  private List<String> leaks() {
    user.targets.clear();
    assertThat(user.type("plan")).isEqualTo(1);
    List<String> lines =
        Stream.of(user.err.split("printf .*? '' | >>"))
            .skip(1)
            .limit(1)
            .flatMap(words -> Stream.of(words.replace("'", "").split(" ")))
            .toList();
    assertThat(user.targets.stream().anyMatch(target -> target.contains("/images")))
        .as(user.err)
        .isEqualTo(lines.isEmpty());
    return lines;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          FROM b;COPY . /app | true
          FROM b;COPY src/ /app | false
          FROM b;add --chown=1 ["src", ".env", "/app/"] | true
          FROM b;COPY src .env | false
          FROM b;COPY * /app/ | true
          FROM b;COPY *.js /app/ | false
          FROM b;COPY src \\;# why;  ../.e?v /app/ | true
          ~# escape=`;FROM b;COPY src `;.env /app/~ | true
          FROM b;COPY --exclude=.env . /app | false
          FROM b;COPY link /app/ | true
          FROM b;ARG JAR=target/*.jar;COPY ${JAR} /app.jar | false
          FROM b;ARG GIVEN=src;COPY $GIVEN /app | true
          ARG A=src;FROM b;ARG A;COPY ${A}/ ${B:-lib} /app/ | false
          FROM b AS a;ENV A src;FROM a;COPY $A /app/ | false
          FROM b;COPY $OF_BASE /app/ | true
          FROM b;RUN --mount=target=/src cp -r . /app | false
          FROM b;COPY --from=other . /app | false
          FROM b AS dev;COPY . .;FROM b;COPY src . | false
          FROM b AS Build;COPY . .;FROM b;COPY --from=build /out . | true
          FROM b;COPY . .;FROM b;RUN --mount=type=bind,from=0,target=/a cp -r /a /b | true
          FROM b AS on-amd64;COPY . .;FROM on-${TARGETARCH} | true
          FROM b;COPY . .;RUN python <<'EOF';from a import b;EOF | true
          FROM b;COPY <<EOF /a;COPY . .;EOF | false
          """)
  void only_what_the_dockerfile_takes_counts(String lines, boolean isRefused) throws IOException {
    user.file("compose.yaml", "services: {web: {build: {context: ., args: {GIVEN: .}}}}");
    Files.createSymbolicLink(user.project.resolve("link"), Path.of(".env"));
    user.file("Dockerfile", lines.replace(";", "\r\n"));
    assertThat(leaks()).hasSize(isRefused ? 1 : 0);
  }

  @Test
  void the_target_decides_which_stages_count() throws IOException {
    user.file("compose.yaml", "services: {web: {build: {context: ., target: dev}}}");
    user.file("Dockerfile", "FROM b AS dev\nCOPY . .\nFROM b");
    assertThat(leaks()).containsExactly(".env");
  }

  @Test
  void the_refusal_names_all_private_files_and_both_ways_out_work() throws IOException {
    user.file(
        "compose.yaml",
        """
        services:
          web: {build: {context: ., secrets: [npm]}, volumes: [./site.conf:/a:ro]}
          backup: {image: b, profiles: [backup], env_file: keys, secrets: [repo]}
        secrets: {repo: {file: "a/[pw]"}, npm: {file: .npmrc}}
        """);
    List<String> all =
        List.of(
            ".env",
            ".env.staging",
            ".npmrc",
            "a/[pw]",
            "a/[pw].staging",
            "api/.env",
            "backup.env",
            "db.env.staging",
            "keys",
            "keys.staging");
    files(all.toArray(String[]::new));
    files(
        ".env.example",
        "site.conf",
        "site.conf.old",
        "compose.yaml.old",
        "process.env.js",
        "node_modules/a/.env");
    List<String> lines = leaks();
    assertThat(lines).map(line -> line.replace("\\", "")).isEqualTo(all);
    assertThat(user.err).contains("!.env to .dockerignore");
    user.file(".dockerignore", "no-newline");
    shell(user.err.substring(user.err.indexOf("printf")));
    assertThat(leaks()).isEmpty();
    user.file(".dockerignore", "\uFEFF!" + String.join("\n!", lines));
    assertThat(leaks()).isEmpty();
    user.file(".dockerignore", "*\n!a\n!.npm*");
    assertThat(leaks()).hasSize(3);
  }

  @Test
  void a_tracked_env_file_is_code_but_a_tracked_secret_is_not() throws IOException {
    user.file(
        "compose.yaml", "{services: {web: {build: ., secrets: [a]}}, secrets: {a: {file: pw}}}");
    files("pw", ".env.local");
    shell("git init -q && git add .env pw");
    assertThat(leaks()).containsExactly(".env.local", "pw");
  }

  @Test
  void only_buildkit_prefers_the_dockerfiles_own_ignore_file() throws IOException {
    user.file("Dockerfile.dockerignore", ".env");
    assertThat(leaks()).isEmpty();
    user.environment.put("DOCKER_BUILDKIT", "0");
    assertThat(leaks()).containsExactly(".env");
    user.environment.remove("DOCKER_BUILDKIT");
    user.file(".dockerignore", ".env");
    user.file("Dockerfile.dockerignore", "other");
    assertThat(leaks()).containsExactly(".env");
    assertThat(user.err).contains("Dockerfile.dockerignore");
  }

  @Test
  void an_additional_context_has_its_own_ignore_file() throws IOException {
    user.file(
        "compose.yaml", "services: {web: {build: {context: web, additional_contexts: {all: .}}}}");
    files("web/main");
    user.file("web/.dockerignore", ".env");
    user.file("web/Dockerfile", "FROM b\nCOPY . .\nCOPY --from=all web .");
    assertThat(leaks()).isEmpty();
    user.file("web/Dockerfile", "FROM b\nCOPY --from=all . .");
    assertThat(leaks()).containsExactly(".env");
    user.file(".dockerignore", ".env");
    assertThat(leaks()).isEmpty();
  }
}
