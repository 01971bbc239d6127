package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.convert.Build;
import dev.waggle.model.stack.Dialect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildsTest {
  private static Build web(Folder folder) {
    assertThat(folder.notes()).isEmpty();
    return folder.load().builds().get("myshop_web");
  }

  @Test
  void an_override_keeps_the_context_of_the_short_form() {
    Build build =
        web(
            Folder.of("services: {web: {build: app}}")
                .file("compose.override.yaml", "services: {web: {build: {target: dev}}}"));
    assertThat(build.context()).isEqualTo("./app");
    assertThat(build.options()).containsExactly("--target=dev");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          include: [sub/c.yaml] | ../app | ./app
          include: [sub/c.yaml] | {target: a} | ./sub
          services: {web: {extends: {file: sub/c.yaml, service: web}}} | . | ./sub
          services: {web: {extends: {file: sub/c.yaml, service: web}}} | {target: a} | .
          include: [sub/c.yaml] | https://example.com/a.git#v1:app | https://example.com/a.git#v1:app
          include: [sub/c.yaml] | git@example.com:a.git | git@example.com:a.git
          include: [sub/c.yaml] | ~/app | ~/app
          """)
  void a_context_is_relative_to_its_file(String main, String build, String context) {
    assertThat(
            web(Folder.of(main).file("sub/c.yaml", "services:\n web:\n  build: " + build))
                .context())
        .isEqualTo(context);
  }

  @Test
  void keys_become_options() {
    Folder folder =
        Folder.of(
            """
            services:
              web:
                platform: linux/arm64
                pull_policy: build
                build: {network: host, shm_size: 1k, no_cache: true, cache_from: [a, b], labels: [k=v],
                  extra_hosts: [db=::1], ulimits: {nofile: 9}, platforms: [linux/amd64, linux/arm64]}
            """);
    assertThat(String.join(" ", web(folder).options()))
        .isEqualTo(
            "--network=host --shm-size=1024 --no-cache=true --cache-from=a --cache-from=b --label=k=v --add-host=db:::1 --ulimit=nofile=9:9 --platform=linux/arm64");
  }

  @Test
  void other_services_get_the_built_image_and_follow_their_base() {
    LoadedStack loaded =
        Folder.of(
                """
                services:
                  app: {build: {additional_contexts: {base: "service:base"}}}
                  base: {build: base}
                  tool: {build: tool, profiles: [tools]}
                  worker: {image: "myshop-app:latest"}
                """)
            .load();
    assertThat(loaded.builds().keySet()).containsExactly("myshop_base", "myshop_app");
    assertThat(
            loaded
                .specs()
                .services()
                .get(2)
                .taskTemplateOrEmpty()
                .containerOrEmpty()
                .imageOrEmpty())
        .startsWith("waggle.invalid/myshop_app:");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {contxt: .} | the nearest is context
          {platforms: [linux/amd64, linux/arm64]} | one platform
          {dockerfile: a, dockerfile_inline: b} | remove one
          {additional_contexts: [a=service:web]} | circle
          {additional_contexts: [a=service:db]} | names no service
          {secrets: [other]} | is not defined
          {secrets: [key]} | give it file or environment
          [a] | must be a mapping
          """)
  void a_bad_build_is_refused_only_if_it_would_run(String build, String cause) {
    String yaml = "secrets: {key: {external: true}}\nservices:\n web:\n  build: " + build;
    assertThat(Folder.of(yaml).load().isRefused()).isTrue();
    assertThat(Folder.of(yaml).notes())
        .startsWith("compose.yaml:4: services.web.build")
        .contains(cause);
    assertThat(Folder.of(yaml + "\n  image: web").load().isRefused()).isFalse();
  }

  @Test
  void the_secret_of_a_skipped_build_stays_on_the_client() {
    Folder folder =
        Folder.of(
                "services: {web: {image: a, build: {secrets: [npm]}}}\nsecrets: {npm: {file: key}}")
            .file("key", "x");
    assertThat(folder.load().specs().secrets()).isEmpty();
    assertThat(folder.touched().files()).doesNotContainKey("key");
  }

  @Test
  void an_argument_comes_from_dot_env_in_dialect_docker_too() {
    Folder folder =
        Folder.of("services: {web: {build: {args: [V]}}}").file(".env", "V=2").in(Dialect.DOCKER);
    assertThat(web(folder).args().get("V").value()).contains("2");
    assertThat(folder.load().kept().source().files()).doesNotContainKey(".env");
  }

  @Test
  void an_override_in_the_other_syntax_adds_contexts_and_hosts() {
    Build build =
        web(
            Folder.of(
                    "services: {web: {build: {additional_contexts: {a: a}, extra_hosts: {a: 10.0.0.1}}}}")
                .file(
                    "compose.override.yaml",
                    "services: {web: {build: {additional_contexts: [b=b], extra_hosts: [b=10.0.0.2]}}}"));
    assertThat(build.contexts()).containsOnlyKeys("a", "b");
    assertThat(build.options()).hasSize(2);
  }
}
