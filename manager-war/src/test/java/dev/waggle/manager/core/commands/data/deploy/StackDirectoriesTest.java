package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StackDirectoriesTest extends MovedProject {
  private static final String READER = web("./conf:/conf:ro");
  private static final String WRITER = web("./conf:/conf");
  private static final String BUILT = "web: {image: w, build: ., volumes: ['.:/app']}";

  private static String web(String bind) {
    return "web: {image: w, volumes: ['" + bind + "']}";
  }

  /** Gives the client on that machine a directory {@code conf}, with files as NAME=TEXT. */
  private void conf(String machine, String... files) {
    var archive = new DirectoryArchive("conf", new TreeMap<>());
    Stream.of(files)
        .forEach(file ->
            archive
                .entries()
                .put(
                    file.split("=", 2)[0],
                    new DirectoryArchive.Entry(DirectoryArchive.Kind.FILE, Shop.bytes(file))));
    directories.put(
        "conf",
        ClientDirectory.UNREAD
            .withArchive(Optional.of(archive.pack()))
            .withEmpty(files.length == 0)
            .withIdentity(machine));
  }

  private void unread(String path, String problem) {
    directories.put(
        path,
        ClientDirectory.UNREAD
            .withProblem(problem)
            .withIdentity("laptop")
            .withCodeFile(Optional.of("app.py")));
  }

  private boolean isSent() {
    return Specs.hasDirectoryAt(world.stored("shop_web").spec(), "/conf")
        && mounts("web").isEmpty();
  }

  private static List<String> files(StackPlan plan) {
    return plan.changes().stream()
        .filter(change -> change.type().equals("config"))
        .flatMap(change -> change.fields().stream())
        .map(field -> field.action().apiName() + " " + field.name())
        .toList();
  }

  @Test
  void changed_files_are_listed_restart_their_users_and_roll_back() {
    strict = true;
    conf("laptop", "a=1", "b=1", "c=1");
    assertThat(files(deploy(READER, DB))).hasSize(3);
    shop.converge();
    assertThat(isSent()).isTrue();
    assertThat(deploy(READER, DB).changes()).isEmpty();
    conf("laptop", "a=2", "c=1", "d=1");
    StackPlan plan = deploy(READER, DB);
    assertThat(files(plan)).containsExactly("update conf/a", "remove conf/b", "create conf/d");
    assertThat(plan.changes())
        .extracting(StackPlan.Change::name)
        .contains("shop_web")
        .doesNotContain("shop_db");
    assertThat(files(shop.rollBack()))
        .containsExactly("update conf/a", "create conf/b", "remove conf/d");
  }

  @Test
  void the_console_and_an_export_keep_the_files() {
    conf("laptop", "a=1");
    deploy(READER);
    directories.clear();
    assertThat(deploy(READER).changes()).isEmpty();
    assertThat(shop.plan(StackFiles.export(shop.stack(), false)).changes()).isEmpty();
  }

  @Test
  void a_directory_that_docker_has_bound_stays_a_bind() {
    shop.isUnprotected = true;
    dialect = Optional.of(Dialect.DOCKER);
    deploy(READER);
    String node = nodesOf("web").getFirst();
    disks.fill("/srv/shop/conf", node);
    conf(node, "a=1");
    shop.isUnprotected = false;
    world.change(draft -> shop.stack().revisions().forEach(draft::remove));
    assertThat(deploy(READER).changes()).isEmpty();
    assertThat(deploy(READER).changes()).isEmpty();
  }

  @Test
  void the_first_choice_holds_until_the_file_says_rw() {
    conf("laptop", "a=1");
    assertThat(deploy(WRITER).notes().toString()).contains("Write :ro at compose.yaml:2");
    disks.fill("/srv/shop/conf", "n2");
    conf("n2", "a=1");
    assertThat(deploy(WRITER).changes()).isEmpty();
    deploy(web("./conf:/conf:rw"));
    assertThat(isSent()).isFalse();
    assertThat(deploy(WRITER).changes()).noneMatch(change -> change.type().equals("config"));
    assertThat(isSent()).isFalse();
  }

  @Test
  void only_the_nodes_own_files_replace_its_bind() {
    disks.fill("/srv/shop/conf", "n2");
    conf("n2", "a=1");
    deploy(WRITER);
    assertThat(nodesOf("web")).containsExactly("n2");
    conf("laptop", "a=old");
    assertThat(deploy(READER).notes().toString()).contains("stays a bind of /srv/shop/conf on n2");
    assertThat(isSent()).isFalse();
    conf("n2", "a=1");
    deploy(READER);
    assertThat(isSent()).isTrue();
  }

  @Test
  void the_remedy_for_a_directory_that_may_be_data_works() {
    unread("conf", "");
    assertThatThrownBy(() -> deploy(WRITER))
        .hasMessageContainingAll("./conf is not sent", "write :ro at compose.yaml:2");
    deploy(web("./conf:/conf:rw"));
    disks.of(nodesOf("web").getFirst()).put("/srv/shop/conf", DataReport.Content.EMPTY);
    conf("laptop", "a=1");
    assertThat(deploy(WRITER).changes()).isEmpty();
    deploy(READER);
    assertThat(isSent()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "/srv/shop/tls/conf,false",
    "/srv/shop/tls,false",
    "/srv/shop/tls/conf/a,false",
    "/srv,true"
  })
  void what_another_project_writes_stays_a_bind(String written, boolean sent) {
    disks.fill("/srv/shop/tls/conf", "n2");
    disks.containers.put(
        "n2",
        List.of(
            new DataReport.DataUser(
                "certbot",
                false,
                "",
                "",
                "",
                List.of(new DataReport.UsedMount(written, "/c", true, false)))));
    conf("n2", "a=1");
    directories.put("tls/conf", Objects.requireNonNull(directories.remove("conf")));
    deploy(web("./tls/conf:/conf:ro"));
    assertThat(isSent()).isEqualTo(sent);
  }

  @Test
  void a_sent_directory_never_turns_into_an_empty_bind() {
    conf("laptop", "a=1");
    deploy(READER);
    unread("conf", "has more than 5 MB");
    assertThatThrownBy(() -> deploy(READER)).hasMessageContainingAll("./conf", "5 MB", "build:");
    conf("laptop");
    assertThat(files(deploy(READER))).containsExactly("remove conf/a");
  }

  @Test
  void a_silent_node_may_have_what_is_writable() {
    disks.silent.add("n3");
    conf("laptop", "a=1");
    assertThatThrownBy(() -> deploy(WRITER)).hasMessageContainingAll("n3", ":ro");
    deploy(READER);
    assertThat(isSent()).isTrue();
  }

  @Test
  void a_directory_without_the_code_does_not_hide_that_of_the_image() {
    disks.fill("/srv/shop", "n2");
    unread(".", "");
    assertThat(deploy(BUILT).notes().toString())
        .contains("is not mounted", "files in /srv/shop on n2", ":rw");
    assertThat(mounts("web")).isEmpty();
    directories.clear();
    assertThat(deploy(BUILT).changes()).isEmpty();
    deploy(BUILT.replace("/app", "/app:rw"));
    assertThat(mounts("web")).hasSize(1);
  }

  @Test
  void code_on_a_node_stays_mounted_with_the_data_in_it() {
    disks.fill("/srv/shop", "n2");
    disks.fill("/srv/shop/app.py", "n2");
    unread(".", "");
    assertThat(deploy(BUILT).notes())
        .anyMatch(note -> note.level() == Note.Level.WARNING && note.text().contains("may differ"));
    assertThat(mounts("web")).hasSize(1);
    assertThat(nodesOf("web")).containsExactly("n2");
  }

  @Test
  void the_warning_names_each_line_that_needs_ro() {
    conf("laptop", "a=1");
    assertThat(deploy(WRITER, WRITER.replace("web", "api")).notes().toString())
        .contains("Write :ro at compose.yaml:3 and at compose.yaml:2");
  }

  @Test
  void a_secret_among_the_files_is_refused() {
    conf("laptop", "key=1");
    shop.files.put("conf/key", "1");
    assertThatThrownBy(() -> deploy(READER + "\nsecrets: {key: {file: conf/key}}"))
        .hasMessageContaining("holds the secret conf/key");
  }

  @Test
  void code_that_compose_has_mounted_stays_although_the_client_has_newer_files() {
    compose("n2", false, "/srv/shop");
    unread(".", "");
    deploy(BUILT);
    assertThat(mounts("web")).hasSize(1);
  }

  @Test
  void a_new_mount_in_the_bound_project_uses_the_nodes_files() {
    String app = "app: {image: a, volumes: ['.:/app']}";
    disks.fill("/srv/shop", "n2");
    disks.fill("/srv/shop/conf", "n2");
    deploy(app);
    directory = "/home/me/shop";
    conf("laptop", "a=old");
    deploy(app, web("./conf:/etc/app:ro"));
    assertThat(mounts("web"))
        .extracting(Mount::source)
        .containsExactly(Optional.of("/srv/shop/conf"));
  }

  @Test
  void the_first_plan_names_the_other_copies_on_nodes() {
    disks.fill("/srv/shop/conf", "n1", "n2");
    conf("n1", "a=1");
    assertThat(deploy(READER).notes().toString()).contains("files in /srv/shop/conf on n2");
    strict = true;
    assertThat(deploy(READER).changes()).isEmpty();
  }

  @Test
  void a_bind_that_was_filled_later_is_sent_with_a_warning() {
    conf("n2");
    deploy(READER);
    disks.fill("/srv/shop/conf", "n2");
    conf("n2", "a=1");
    assertThat(deploy(READER).notes().toString())
        .contains("WARNING", "files in /srv/shop/conf on n2", "absolute path");
  }

  @Test
  void a_replaced_bind_does_not_return_after_the_stack_was_removed() {
    disks.fill("/srv/shop/conf", "n2");
    conf("n2", "a=1");
    deploy(WRITER);
    deploy(READER);
    remove();
    conf("laptop", "a=2");
    deploy(READER);
    assertThat(isSent()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"laptop,/etc/traefik,1", "laptop,/conf,1", "n2,/etc/traefik,0"})
  void settings_that_a_writer_keeps_from_being_sent_warn(String client, String target, int count) {
    disks.fill("/srv/shop/conf", "n2");
    disks.fill("/srv/shop/conf/acme.json", "n2");
    shop.files.put("conf/acme.json", "key");
    directories.put("conf", ClientDirectory.UNREAD.withIdentity(client));
    String web = web("./conf:" + target + ":ro', './conf/acme.json:/acme.json");
    assertThat(deploy(web, "backup: {image: b, volumes: ['./conf:/backup/conf:ro']}").notes())
        .filteredOn(note -> note.level() == Note.Level.WARNING)
        .hasSize(count)
        .allMatch(note -> note.key().equals("services.web.volumes[0]"));
  }
}
