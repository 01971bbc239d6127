package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deploys a build with the label that keeps its image, through a {@code docker} that notes calls.
 */
class KeptBuildTest {
  private static final String FILE =
      "services: {db: {build: {context: pg, args: [A], labels: {dev.waggle.keep-image: '1'}}}}";
  private static final String HASH = ":" + "a".repeat(32);
  private static final String BUILT = "waggle.invalid/shop_db" + HASH;

  @TempDir Path home;
  private Session user;

  /** The name under which the first deploy has asked to store its image. */
  private String kept;

  private List<String> others = List.of();

  @BeforeEach
  void first_deploy() throws IOException {
    user = new Session(home);
    Files.createDirectories(user.project.resolve("pg/lib"));
    user.file("compose.yaml", FILE);
    user.file("pg/Dockerfile", "FROM scratch");
    user.file("pg/.dockerignore", "notes\nDockerfile");
    user.file("pg/lib/run.sh", "one");
    Files.createSymbolicLink(user.project.resolve("pg/link"), Path.of("lib"));
    docker("");
    user.answer("/services", Session.json(200, "[]"));
    kept = BUILT;
    assertThat(deploy("'m1'")).isEqualTo(BUILT);
    String tag = Files.readString(home.resolve("call"));
    kept =
        tag.replaceFirst("(?s).*--tag=waggle-build(.invalid/shop_db-\\w{16}):.*", "waggle$1")
            + HASH;
    assertThat(kept).startsWith("waggle.invalid/shop_db-");
    Files.delete(home.resolve("call"));
  }

  private void docker(String script) throws IOException {
    Path docker = home.resolve("docker");
    Files.writeString(docker, "#!/bin/sh\necho \"$*\" >$HOME/call\n" + script);
    assertThat(docker.toFile().setExecutable(true)).isTrue();
  }

  private int type(String copies) {
    String image =
        "{'Name':'%s','Size':1,'Platform':'linux/amd64','CreatedAt':'2027-01-01T00:00:00Z','Copies':[%s],'Services':['shop_db'],'Stacks':[]}";
    user.answer(
        Paths.IMAGES,
        Session.json(
            200,
            Stream.concat(Stream.of(kept), others.stream())
                .map(name -> image.formatted(name, copies))
                .toList()
                .toString()),
        Session.error(404, "No such image"),
        Session.json(200, "{'aux':{'Name':'" + BUILT + "','Size':1}}\n"));
    return user.type("deploy");
  }

  private String deploy(String copies) {
    assertThat(type(copies)).as(user.err).isZero();
    return user.deploys().getFirst().images().orElse(Map.of()).get("shop_db");
  }

  @Test
  void another_checkout_with_another_application_builds_nothing() throws IOException {
    Files.move(user.project.resolve("pg"), user.project.resolve("moved"));
    user.file("compose.yaml", FILE.replace("pg", "moved"));
    user.file("app.py", "new");
    user.file("moved/notes", "ignored");
    user.file("moved/lib/run.sh", "one");

    assertThat(deploy("'m1'")).isEqualTo(kept);
    assertThat(home.resolve("call")).doesNotExist();
    assertThat(user.err).contains("Keeping the image of shop_db");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"content", "name", "mode", "link", "Dockerfile", "ignore", "argument", "label"})
  void any_change_of_the_input_builds(String change) throws IOException {
    Path script = user.project.resolve("pg/lib/run.sh");
    switch (change) {
      case "content" -> user.file("pg/lib/run.sh", "two");
      case "name" -> Files.move(script, script.resolveSibling("go.sh"));
      case "mode" ->
          Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
      case "link" -> {
        Files.delete(user.project.resolve("pg/link"));
        Files.createSymbolicLink(user.project.resolve("pg/link"), Path.of("lib/run.sh"));
      }
      case "Dockerfile" -> user.file("pg/Dockerfile", "FROM busybox");
      case "ignore" -> user.file("pg/Dockerfile.dockerignore", "");
      case "argument" -> user.environment.put("A", "1");
      default -> user.file("compose.yaml", FILE.replace("'1'", "'2'"));
    }
    assertThat(deploy("'m1'")).isEqualTo(BUILT);
  }

  private void checkOut(String fileMode, String directoryMode) throws IOException {
    for (String name : List.of("Dockerfile", ".dockerignore", "lib/run.sh", "lib")) {
      Files.setPosixFilePermissions(
          user.project.resolve("pg/" + name),
          PosixFilePermissions.fromString(name.equals("lib") ? directoryMode : fileMode));
    }
  }

  @ParameterizedTest
  @CsvSource({"rw-rw-rw-, rwxrwxrwx", "rw-------, rwx------", "r--r--r--, rwxr-x--x"})
  void another_umask_builds_nothing(String file, String directory) throws IOException {
    checkOut(file, directory);
    assertThat(deploy("'m1'")).isEqualTo(kept);
  }

  /** The digests are those that 0.5 has computed for the umasks 022, 000, 027 and 077. */
  @ParameterizedTest
  @ValueSource(
      strings = {"5900fba4150a5b59", "e381afc215eac01c", "7157e59597daca18", "4b9e67b0fa43997d"})
  void an_image_of_0_5_stays_whichever_umask_it_came_from(String digest) throws IOException {
    checkOut("rw-rw-r--", "rwxrwxr-x");
    kept = "waggle.invalid/shop_db-" + digest + HASH;
    assertThat(deploy("'m1'")).isEqualTo(kept);
  }

  @Test
  void an_image_of_0_5_with_unusual_permissions_stays_for_its_checkout() throws IOException {
    checkOut("r--r--r--", "rwxr-x--x");
    kept = "waggle.invalid/shop_db-a4c3238b01df4314" + HASH;
    assertThat(deploy("'m1'")).isEqualTo(kept);
  }

  @Test
  void of_two_images_with_the_same_input_the_running_one_stays() {
    others = List.of("waggle.invalid/shop_db-e381afc215eac01c" + HASH);
    for (String running : List.of(kept, others.getFirst())) {
      user.answer(
          "/services",
          Session.json(
              200,
              "[{'ID':'%s','Spec':{'Name':'shop_db','TaskTemplate':{'ContainerSpec':{'Image':'%s'}}}}]"
                  .formatted("a".repeat(25), running)));
      assertThat(deploy("'m1'")).isEqualTo(running);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "shop,,shop_db,true",
    "shop,,shop_web,false",
    "shop,shop,shop_web,true",
    "blog,,shop_db,false"
  })
  void an_operator_keeps_a_keys_image_only_if_the_service_runs_it(
      String namespace, String key, String runner, boolean isKept) {
    kept = kept.replace(".invalid/", ".invalid/keys/" + namespace + "/");
    if (key != null) {
      user.answer(Paths.IMAGE_UPLOAD, Session.json(200, "{'Stack':'shop'}"));
    }
    user.answer(
        "/services",
        Session.json(
            200,
            "[{'ID':'%s','Spec':{'Name':'%s','TaskTemplate':{'ContainerSpec':{'Image':'%s'}}}}]"
                .formatted("a".repeat(25), runner, kept)));
    assertThat(deploy("'m1'")).isEqualTo(isKept ? kept : BUILT);
  }

  @Test
  void a_key_keeps_an_operators_image_and_needs_no_engine() {
    user.answer(Paths.IMAGE_UPLOAD, Session.json(200, "{'Stack':'shop'}"));
    assertThat(deploy("'m1'")).isEqualTo(kept);
    assertThat(home.resolve("call")).doesNotExist();
  }

  @Test
  void an_image_that_no_manager_holds_is_built_again() {
    assertThat(deploy("")).isEqualTo(BUILT);
  }

  @Test
  void files_that_change_during_the_build_are_not_stored_under_the_old_digest() throws IOException {
    docker("echo two >" + user.project.resolve("pg/lib/run.sh"));
    assertThat(type("")).isEqualTo(1);
    assertThat(user.err).contains("changed during the build").doesNotContain("Stored");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{db: {build: {context: 'https://git.invalid/pg.git', KEEP}}}",
        "{db: {build: {context: pg, additional_contexts: {more: ./pg/lib}, KEEP}}}",
        "{db: {build: {context: pg, ssh: [default], KEEP}}}",
        "{db: {build: {context: pg, KEEP}}, web: {build: {context: pg, additional_contexts: {b: 'service:db'}}}}"
      })
  void input_that_no_digest_covers_is_refused(String services) throws IOException {
    user.file(
        "compose.yaml",
        "services: " + services.replace("KEEP", "labels: [dev.waggle.keep-image=1]"));
    assertThat(type("'m1'")).isEqualTo(1);
    assertThat(user.err).contains("cannot keep the image of shop_db");
    assertThat(home.resolve("call")).doesNotExist();
  }
}
