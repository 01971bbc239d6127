package dev.waggle.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A revision keeps enough to load the stack again, and no secret. */
class KeptSourceTest {
  private static final String SECRET = "secrets: {s: {environment: P}}\n";

  @Test
  void a_variable_that_only_supplies_a_secret_is_dropped_with_its_parts() {
    Folder folder =
        Folder.of(Folder.WEB + "    user: $U$V\nx-check: ${P:?}\n" + SECRET)
            .set("SHELL_PART", "hunter1")
            .set("V", "v")
            .set("UNUSED", "x")
            .file(".env", "P=old\nPART='hunter\n2'\nexport P=$PART$SHELL_PART$U\nU=u\n");
    LoadedStack loaded = folder.load();
    StackSource kept = loaded.kept().source();
    assertThat(kept.variables()).containsOnlyKeys("V");
    assertThat(kept.files()).containsEntry(".env", Payload.of("\n\n\n\nU=u\n".getBytes(UTF_8)));
    assertThat(loaded.kept().supplies())
        .containsExactly(new PayloadOrigin(new Input(Input.Kind.VARIABLE, "P"), true, "myshop_s"));
    assertThat(folder.load(kept.withVariables(Map.of("V", "v", "P", "hunter\n2hunter1"))).specs())
        .isEqualTo(loaded.specs());
    assertThat(folder.yaml()).doesNotContain("hunter");
  }

  @Test
  void a_variable_that_also_reaches_a_spec_stays() {
    Folder folder =
        Folder.of(Folder.WEB + "    user: $URL\n" + SECRET).file(".env", "P=p\nURL=a$P");
    assertThat(folder.load(folder.load().kept().source()).specs()).isEqualTo(folder.load().specs());
  }

  @Test
  void an_env_file_that_is_a_secret_itself_is_emptied() {
    KeptSource kept =
        Folder.of(Folder.WEB + "secrets: {s: {file: .env}}").file(".env", "P=p").load().kept();
    assertThat(kept.source().files()).containsEntry(".env", Payload.of(new byte[0]));
    assertThat(kept.composeFiles()).containsExactly("compose.yaml");
  }

  @Test
  void an_env_file_that_was_read_only_to_warn_is_dropped() {
    Folder folder = Folder.web("user: $U").file(".env", "U=u").in(Dialect.DOCKER);
    assertThat(folder.load().kept().source().files()).containsOnlyKeys("compose.yaml");
  }

  @Test
  void two_secrets_of_one_variables_name_are_never_restored_as_one() {
    LoadedStack loaded =
        Folder.of(Folder.WEB + "include: [a/c, b/c]")
            .file("a/c", SECRET)
            .file("b/c", SECRET.replace("{s:", "{t:"))
            .file("a/.env", "P=a")
            .file("b/.env", "P=b")
            .load();
    assertThat(loaded.specs().secrets()).hasSize(2);
    assertThat(loaded.kept().supplies()).isEmpty();
  }

  @Test
  void unused_variables_and_comments_are_dropped() {
    for (Dialect dialect : Dialect.values()) {
      Folder folder =
          Folder.web("user: $U\nenv_file: web.env")
              .in(dialect)
              .set("SHELL_PART", "hunter")
              .file(".env", "# hunter\nOTHER=hunter$SHELL_PART\nA='a' # hunter\nU=$A # hunter\n")
              .file("web.env", "#B=hunter\nB='b' # Docker reads this\nC=c \n");
      folder.request = folder.request.withEnvFiles(List.of(".env"));
      StackSource kept = folder.load().kept().source();
      assertThat(kept.variables()).isEmpty();
      assertThat(kept.files().values())
          .noneMatch(file -> new String(file.bytes(), UTF_8).contains("hunter"));
      assertThat(folder.load(kept))
          .usingRecursiveComparison()
          .ignoringFields("uses")
          .isEqualTo(folder.load());
    }
  }
}
