package dev.waggle.cli.stack.values;

import static dev.waggle.cli.stack.Session.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.cli.local.Git;
import dev.waggle.cli.stack.Session;
import dev.waggle.json.EngineJson;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueContents;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValuesRequest;
import dev.waggle.protocol.Paths;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvCommandsTest {
  private final Session user;
  private final ValueSheet stack =
      new ValueSheet(StackValues.none("shop").withId("v1").withSerial(1));

  EnvCommandsTest(@TempDir Path home) throws IOException {
    user = new Session(home);
    user.environment.put("PATH", System.getenv("PATH"));
    user.file(
        "compose.yaml",
        """
        name: ${NAME:-shop}
        services:
          web: {image: 'web:${TAG:?}', env_file: [.env, {path: '${EXTRA:-web.env}', required: false}]}
          backup: {image: backup, profiles: [backup], secrets: [key]}
        secrets: {key: {file: secrets/key.txt}}
        """);
    user.answer("status", Session.status(2, "converged"));
    user.answer(
        "values",
        json(
            200,
            """
            [{'Key':{'File':'.env','Name':'PAY'},'By':'anna','At':'2027-01-02T03:04:05.6Z'},
             {'Key':{'File':'key.txt','Name':''},'By':'client ci','At':'2027-01-02T03:04:05Z','ByKey':true,'PendingFrom':4}]
            """),
        Session.stored(2));
    user.answer("values/plan", Session.plan("c1", Session.WEB));
    store(".env", FileRole.VARIABLES, "# live\nPAY=live-1\nTAG=1\nURL=x/${PAY}\n", false);
    store("secrets/key.txt", FileRole.SECRET, "key-1\n", false);
  }

  private void store(String path, FileRole role, String text, boolean byKey) {
    stack.adopt(
        role,
        new StackValue(
            ValueKey.wholeFile(path),
            StackValue.content(text),
            "",
            Instant.EPOCH,
            byKey,
            List.of()));
  }

  private void byKey(String file, String name, String text) {
    stack.set(new ValueKey(file, name), Optional.of(StackValue.content(text)), true);
  }

  private int type(String line) {
    String contents = EngineJson.api().toJson(ValueContents.of(stack.toValues()));
    user.answer("values/content", FakeNode.json(200, contents));
    return user.type("env " + line);
  }

  private Path file(String path) {
    return user.project.resolve(path);
  }

  private String mode(String path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file(path)));
  }

  private List<String> orders() {
    return EngineJson.api()
        .fromJson(user.sent("values").getLast(), ValuesRequest.class)
        .set()
        .stream()
        .map(one ->
            one.verb().apiName()
                + " "
                + one.name()
                + one.value().map(bytes -> "=" + new String(bytes.bytes(), UTF_8)).orElse(""))
        .toList();
  }

  @Test
  void ls_has_names_and_authors() {
    assertThat(type("ls")).as(user.err).isZero();
    assertThat(user.out)
        .isEqualTo(
            """
            NAME     FILE      CHANGED               BY         NOTE
            PAY      .env      2027-01-02T03:04:05Z  anna
            key.txt  (secret)  2027-01-02T03:04:05Z  client ci  pending since revision 4, set by a key
            """);
  }

  @Test
  void get_prints_what_the_service_gets() {
    byKey("", "TAG", "2");
    store("web.env", FileRole.LINES, "PAY=other\n", false);
    Map.of("URL", "x/live-1\n", "TAG", "2\n", ".env:TAG", "1\n", "./secrets/key.txt", "key-1\n")
        .forEach((name, text) -> {
          assertThat(type("get " + name)).as(user.err).isZero();
          assertThat(user.out).isEqualTo(text);
        });
    assertThat(type("get PAY")).isOne();
    assertThat(user.err).contains(".env:PAY, web.env:PAY");
    assertThat(type("get NONE")).isOne();
  }

  @Test
  void input_is_exact_only_for_a_secrets_file() throws IOException {
    user.input = "a\n\n";
    assertThat(type("set PAY A=b=c --empty B")).as(user.err).isZero();
    assertThat(orders()).containsExactly("set PAY=a\n", "set A=b=c", "set B=");
    assertThat(user.out).contains("Revision 2 is stored");
    assertThat(user.requests).contains("GET status");
    type("set key.txt --stack shop");
    assertThat(orders()).containsExactly("set key.txt=a\n\n");
    user.file("tls.key", "");
    type("set tls.key");
    assertThat(orders()).containsExactly("set ./tls.key=a\n\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PAY=", "PAY", "key.txt"})
  void an_empty_value_is_refused(String word) {
    user.input = "\n";
    assertThat(type("set " + word)).isOne();
    assertThat(user.err).contains("--empty " + word.replace("=", ""));
    assertThat(user.requests).allMatch(request -> request.startsWith("GET"));
  }

  @Test
  void a_terminal_is_asked_for_the_value_and_for_consent() {
    user.onTerminal = true;
    user.input = "hunter2\nn\n";
    assertThat(type("set PAY")).isOne();
    assertThat(user.requests).doesNotContain("POST values");
    user.input = "hunter2\ny\n";
    assertThat(type("set PAY")).isZero();
    assertThat(orders()).containsExactly("set PAY=hunter2");
    assertThat(user.out + user.err).doesNotContain("hunter2");
  }

  @Test
  void no_rollout_is_followed_if_no_service_changes() {
    user.answer("values/plan", Session.plan("", ""));
    user.answer("values", json(200, "{'Changed':false,'Revision':2}"));
    Map.of(
            "unset A",
            "unset A",
            "set --pending .env:A",
            "accept .env:A",
            "unset --pending A",
            "discard A")
        .forEach((line, order) -> {
          assertThat(type(line + " --stack shop")).as(user.err).isZero();
          assertThat(orders()).containsExactly(order);
        });
    assertThat(user.requests).doesNotContain("GET status");
  }

  @Test
  void a_new_laptop_gets_private_files_and_later_keeps_its_edits() throws IOException {
    assertThat(type("pull")).as(user.err).isZero();
    assertThat(user.out + user.err).isEqualTo("Wrote .env.\nWrote secrets/key.txt.\n");
    assertThat(file("secrets/key.txt")).hasContent("key-1\n");
    assertThat(List.of(mode(".env"), mode("secrets/key.txt"))).containsOnly("rw-------");

    user.file(".env", "TAG=mine # test\nPAY=live-1\nURL=x/${PAY}\n");
    Files.setPosixFilePermissions(file(".env"), PosixFilePermissions.fromString("rw-r-----"));
    byKey("", "PAY", "live-2");
    assertThat(type("pull")).isZero();
    assertThat(file(".env")).hasContent("TAG=mine # test\nPAY=live-2\nURL=x/${PAY}\n");
    assertThat(mode(".env")).isEqualTo("rw-r-----");
    assertThat(user.out).contains("next deploy: .env:TAG", "key: .env:PAY").doesNotContain("saved");

    byKey(".env", "TAG", "3");
    assertThat(type("pull")).isZero();
    assertThat(file(".env")).content().startsWith("TAG=3 # test");
    assertThat(Path.of(user.out.replaceFirst("(?s).*saved as (\\S+).*", "$1")))
        .content()
        .startsWith("TAG=mine");
  }

  @Test
  void a_key_chooses_neither_the_files_nor_the_stack() throws IOException {
    List<String> paths = List.of("../outside", ".envrc", "compose.override.yaml", ".git/hooks/x");
    paths.forEach(path -> store(path, FileRole.LINES, "A=b\n", true));
    store(".env", FileRole.VARIABLES, "TAG=1\nEXTRA=${VIA}\n", false);
    byKey(".env", "VIA", ".envrc");
    byKey("", "NAME", "other");
    byKey(".env", "COMPOSE_FILE", ".envrc");
    byKey(".env", "COMPOSE_PROJECT_NAME", "other");

    assertThat(type("pull")).as(user.err).isZero();
    paths.forEach(path -> assertThat(file(path)).doesNotExist());
    assertThat(file(".env")).hasContent("TAG=1\nEXTRA=${VIA}\n");
    assertThat(user.err).contains(paths).contains(".env:VIA", ".env:NAME", ".env:COMPOSE_FILE");
  }

  @Test
  void a_removed_line_does_not_rename_the_stack() throws IOException {
    user.file("compose.yaml", "name: ${NAME:-other}\nservices: {web: {image: web}}");
    user.file(".env", "NAME=shop\nOLD=1\n");
    assertThat(type("pull")).as(user.err).isZero();
    assertThat(file(".env")).content().contains("NAME=shop").doesNotContain("OLD");
  }

  @Test
  void the_files_of_another_stack_are_not_replaced() throws IOException {
    user.environment.put("NAME", "blog");
    user.answer("/waggle/v1/stacks/blog/values", json(200, "[{'Key':{'File':'.env','Name':'A'}}]"));
    assertThat(type("pull --stack shop")).isOne();
    assertThat(file(".env")).doesNotExist();
    user.environment.put("COMPOSE_PROJECT_NAME", "shop");
    assertThat(type("pull --stack shop")).as(user.err).isZero();
  }

  @Test
  void an_environment_is_pulled_only_into_its_own_files() throws IOException {
    String route = "/waggle/v1/stacks/shop-staging/";
    ValueContents contents = ValueContents.of(stack.toValues().withStack("shop-staging"));
    user.answer(route + "values/content", FakeNode.json(200, EngineJson.api().toJson(contents)));
    user.answer(
        route + "defaults", json(200, "{'Dialect':'compose','Kept':{'Environment':'staging'}}"));
    user.file(".env", "PAY=production\n");

    assertThat(type("pull --stack shop-staging")).isOne();
    assertThat(user.err).contains("give --env staging");
    assertThat(type("pull --env staging")).as(user.err).isZero();
    assertThat(user.out).isEqualTo("Wrote .env.staging.\nWrote secrets/key.txt.staging.\n");
    assertThat(file(".env")).hasContent("PAY=production\n");
    assertThat(file("secrets/key.txt")).doesNotExist();
  }

  @Test
  void a_file_that_cannot_be_written_stops_all() throws IOException {
    user.file(".env", "TAG=0\n");
    Files.createSymbolicLink(file("secrets"), Path.of("nowhere"));
    assertThat(type("pull")).isOne();
    assertThat(file(".env")).hasContent("TAG=0\n");
    assertThat(user.project.toFile().list()).containsOnly(".env", "compose.yaml", "secrets");
  }

  @Test
  void a_tracked_file_stays_and_git_ignores_the_others() throws IOException {
    user.file(".env", "TAG=0\n");
    git(user.project, "init");
    git(user.project, "add", ".env", "compose.yaml");

    assertThat(type("pull")).as(user.err).isZero();
    assertThat(file(".env")).hasContent("TAG=0\n");
    assertThat(user.err).contains("skipped .env: git tracks it");
    assertThat(user.out).contains("Git now ignores secrets/key.txt", "Wrote secrets/key.txt.");
    assertThat(git(user.project, "ls-files", "--others", "--exclude-standard")).isEmpty();
  }

  @Test
  void only_the_pulled_file_is_ignored_whatever_its_name() throws IOException {
    Path top = user.project.getParent();
    user.file("compose.yaml", "services: {web: {image: web, env_file: ['#[a]* .env']}}");
    user.file("#aa .env", "");
    user.file(".gitignore", ".env");
    store("#[a]* .env", FileRole.LINES, "A=b\n", false);
    git(top, "init");
    Files.writeString(top.resolve(".git/info/exclude"), "/shop/compose.yaml");

    assertThat(type("pull")).as(user.err).isZero();
    assertThat(user.out).containsOnlyOnce("Git now ignores");
    assertThat(git(user.project, "ls-files", "--others", "--exclude-standard").lines())
        .containsExactly("#aa .env", ".gitignore");
  }

  @Test
  void nothing_is_pulled_where_git_may_commit_it() throws IOException {
    git(user.project, "init");
    user.file(".gitignore", ".env\n!key.txt\n");
    assertThat(type("pull")).isOne();
    assertThat(user.err).contains(".gitignore:2:!key.txt");

    user.file(".gitignore", "");
    user.file(".git/config", "damaged [");
    assertThat(type("pull")).isOne();
    assertThat(user.err).contains("git status");
    assertThat(file(".env")).doesNotExist();
    assertThat(file("secrets/key.txt")).doesNotExist();
  }

  private String git(Path directory, String... words) {
    return new Git(Typed.caller(directory, directory, user.environment), directory)
        .run(List.of(words))
        .orElseThrow();
  }

  @Test
  void ls_names_the_files_of_the_environment() {
    user.stack = "shop-staging";
    user.answer("defaults", json(200, "{'Dialect':'compose','Kept':{'Environment':'staging'}}"));

    assertThat(type("ls --env staging")).as(user.err).isZero();
    assertThat(user.out).contains("PAY      .env.staging  ");
  }

  @Test
  void down_v_deletes_the_values_of_a_removed_stack_after_asking() throws IOException {
    Files.delete(file("compose.yaml"));
    user.answer(
        "defaults", json(200, "{'Dialect':'compose','Rules':2,'Kept':{'Environment':'staging'}}"));
    for (String route : List.of("/services", "/secrets", "/configs", "/networks", "/tasks")) {
      user.answer(route, json(200, "[]"));
    }
    user.answer(Paths.SETTINGS, json(200, "{}"));
    user.answer("logs", json(200, "{}"));
    assertThat(user.type("down --stack shop")).as(user.err).isZero();
    assertThat(user.type("down -v --stack shop")).isOne();
    assertThat(user.out).contains("its 2 values", "env pull --env staging");
    assertThat(user.requests).doesNotContain("DELETE values");
    assertThat(user.type("down -v -y --stack shop")).as(user.err).isZero();
    assertThat(user.requests).endsWith("DELETE values");
  }
}
