package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.Note;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryUsesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ./x:/x:ro                           |                                      | READ_ONLY
          ./db:/docker-entrypoint-initdb.d/   |                                      | READ_ONLY
          ./data/nginx:/etc/nginx/conf.d      |                                      | SETTINGS
          ./my-scripts:/x                     |                                      | SETTINGS
          ./conf:/conf:rw                     |                                      | DATA
          ./pgdata:/x                         |                                      | DATA
          ./x:/x                              |                                      | DATA
          ./conf:/etc/letsencrypt             |                                      | DATA
          ./conf:/conf:ro                     | volumes: [./conf:/conf]              | DATA
          ./x:/x:ro                           | volumes: [./x:/x], profiles: [tools] | DATA
          ./x:/x:ro                           | volumes: [./x/pg:/x/pg]              | DATA
          ./x:/x:ro, ./x/pg:/x/pg             |                                      | READ_ONLY
          ./x/y:/y:ro                         | volumes: [/My Shop/x:/x]             | DATA
          ./x:/x:ro                           | volumes: [/:/host]                   | READ_ONLY
          ./conf:/etc/app:ro                  | volumes: [.:/app]                    | READ_ONLY
          ./dist:/html:ro                     | volumes: [.:/app]                    | IN_CODE
          ./dist:/html:ro                     | volumes: [.:/app:rw]                 | DATA
          ./static:/static:ro                 | volumes: [.:/app]                    | IN_CODE
          ./media:/media:ro                   | volumes: [.:/app]                    | DATA
          """)
  void all_mounts_decide_the_role(String mounts, @Nullable String other, DirectoryUse.Role role) {
    assertThat(use(mounts, Objects.requireNonNullElse(other, "")).role()).isEqualTo(role);
  }

  @ParameterizedTest
  @CsvSource({
    ".:/app,.,CONTEXT",
    "..:/app,{context: ..},CONTEXT",
    "./lib:/app/lib,.,IN_CONTEXT",
    "./lib:/app/lib:rw,.,NONE",
    "./uploads:/app/uploads,.,NONE",
    "./pg:/var/lib/pg,./pg,NONE",
    "./proxy:/etc/nginx,./proxy,NONE",
    "./a:/a,./b,NONE"
  })
  void code_is_what_the_image_is_built_from(
      String mount, String build, DirectoryUse.Code expected) {
    assertThat(use(mount, "build: " + build).code()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    ".:/x,build: .,true",
    ".:/app,'',true",
    ".:/app:rw,build: .,false",
    ".:/data,'',false",
    "./dist:/www:ro,'',true",
    "./conf:/conf,'',true",
    "./acme.json:/etc/traefik/acme.json,'',false",
    "./pgdata:/x,build: .,false",
    "./site:/html:ro,volumes: [./site:/out],false"
  })
  void code_settings_and_pages_must_match(String mount, String other, boolean expected) {
    assertThat(use(mount, other).mustMatch(ClientDirectory.UNREAD)).isEqualTo(expected);
  }

  @Test
  void what_a_built_service_writes_for_another_is_no_code() {
    assertThat(
            Folder.of(
                    "services: {a: {build: ., volumes: [./static:/s]}, b: {image: b, volumes: [./static:/s:ro]}}")
                .load()
                .binds())
        .extracting(bind -> bind.use().orElseThrow().code())
        .containsOnly(DirectoryUse.Code.NONE);
  }

  @Test
  void the_line_that_decides_is_not_that_of_the_code_around_it() {
    assertThat(use("./pgdata:/db", "volumes: [.:/app]").writers())
        .extracting(Note::key)
        .containsExactly("services.a.volumes[0]");
  }

  private static DirectoryUse use(String mounts, String other) {
    return Folder.of(
            "services: {a: {image: a, volumes: [%s]}, b: {image: a, %s}}".formatted(mounts, other))
        .load()
        .binds()
        .getFirst()
        .use()
        .orElseThrow();
  }
}
