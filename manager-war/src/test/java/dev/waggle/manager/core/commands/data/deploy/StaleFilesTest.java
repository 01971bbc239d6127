package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.FileDigests;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No deploy succeeds in silence while a node's files stand in for other ones of the client. */
class StaleFilesTest extends MovedProject {
  private static final String BUILT = "web: {build: ., volumes: ['.:/app']}";
  private static final String SITE = "web: {image: w, volumes: ['./dist:/www:ro']}";

  /** Gives the client on that machine a directory that is too large to send. */
  private void client(String machine, String path, String text) {
    directory = machine.equals("laptop") ? "/home/me/shop" : "/srv/shop";
    directories.put(
        path,
        ClientDirectory.UNREAD
            .withProblem(path.equals(".") ? "" : "is too large")
            .withIdentity(machine)
            .withCodeFile(Optional.of("main.js"))
            .withDigests(Optional.of(new FileDigests(Map.of("main.js", text), true))));
  }

  private void deployFromTheBox(String path, String service) {
    disks.write("n2", path.equals(".") ? "/srv/shop" : "/srv/shop/" + path, "main.js", "one");
    client("n2", path, "one");
    if (service.contains("build")) {
      build(1);
    }
    assertThat(warnings(deploy(service))).isEmpty();
    strict = true;
  }

  private static List<String> warnings(StackPlan plan) {
    return plan.notes().stream()
        .filter(note -> note.level() == Note.Level.WARNING)
        .map(Note::format)
        .toList();
  }

  @Test
  void new_code_is_refused_until_the_line_is_changed() {
    deployFromTheBox(".", BUILT);
    client("laptop", ".", "two");
    assertThatThrownBy(() -> deploy(BUILT))
        .hasMessageStartingWith("compose.yaml:2: services.web.volumes[0]: ")
        .hasMessageContainingAll("/srv/shop on n2", "main.js", "remove this mount", ":rw");
    assertThat(mounts("web")).hasSize(1);
    assertThat(deploy(BUILT.replace("/app", "/app:rw")).changes()).isEmpty();
    assertThat(warnings(deploy(BUILT.replace(".:", "/srv/shop:")))).isEmpty();
  }

  @Test
  void the_refusal_has_an_error_for_each_line() {
    deployFromTheBox("dist", SITE);
    client("laptop", "dist", "two");
    assertThatThrownBy(() -> deploy(SITE, SITE.replace("web", "cdn")))
        .isInstanceOfSatisfying(
            RejectedException.class,
            refused ->
                assertThat(refused.errors()).map(Note::line).containsExactlyInAnyOrder(2, 3));
  }

  @Test
  void new_pages_that_cannot_be_sent_are_refused() {
    deployFromTheBox("dist", SITE);
    client("laptop", "dist", "two");
    assertThatThrownBy(() -> deploy(SITE))
        .hasMessageContainingAll("./dist differs from /srv/shop/dist on n2", "too large", "build:");
  }

  @Test
  void equal_files_pass_whatever_else_the_node_has() {
    deployFromTheBox(".", BUILT);
    disks.write("n2", "/srv/shop", "upload.png", "picture");
    client("laptop", ".", "one");
    StackPlan plan = deploy(BUILT);
    assertThat(plan.changes()).isEmpty();
    assertThat(warnings(plan)).isEmpty();
  }

  @Test
  void a_client_without_the_directory_has_nothing_to_compare() {
    deployFromTheBox("dist", SITE);
    directories.clear();
    assertThat(warnings(deploy(SITE))).isEmpty();
  }

  @Test
  void only_the_copy_on_the_pins_node_counts() {
    deployFromTheBox(".", BUILT);
    disks.write("n1", "/srv/shop", "main.js", "older");
    client("laptop", ".", "one");
    assertThat(warnings(deploy(BUILT))).isEmpty();
    // As after a move from n1: the user edits the checkout that was left behind.
    client("n1", ".", "older");
    assertThatThrownBy(() -> deploy(BUILT)).hasMessageContaining("/srv/shop on n2");
  }

  @Test
  void replicas_need_equal_files_on_each_of_their_nodes() {
    String replicas = SITE.replace("]}", "], scale: 3}");
    List.of("n1", "n2", "n3").forEach(node -> disks.write(node, "/srv/shop/dist", "main.js", "a"));
    client("n1", "dist", "a");
    deploy(replicas);
    disks.write("n2", "/srv/shop/dist", "main.js", "b");
    client("n1", "dist", "b");
    assertThatThrownBy(() -> deploy(replicas)).hasMessageContaining("/srv/shop/dist on n3,");
  }

  @Test
  void settings_name_the_writer_that_keeps_them_from_being_sent() {
    disks.write("n2", "/srv/shop/conf", "main.js", "one");
    client("n1", "conf", "two");
    directories.replaceAll((_, found) -> found.withProblem(""));
    String web = "web: {image: w, volumes: ['./conf:/etc/app:ro']}";
    assertThatThrownBy(() -> deploy(web, "db: {image: d, volumes: ['./conf/db:/db']}"))
        .hasMessageContainingAll("compose.yaml:2: ", "./conf differs", "compose.yaml:3");
  }

  @Test
  void a_single_file_is_compared_too() {
    String web = "web: {image: w, volumes: ['./geo.bin:/geo.bin:ro']}";
    disks.write("n2", "/srv/shop/geo.bin", "", "one");
    FileDigests digests = new FileDigests(Map.of("", "two"), true);
    directories.put("geo.bin", ClientDirectory.ofFile(1 << 22).withDigests(Optional.of(digests)));
    assertThatThrownBy(() -> deploy(web)).hasMessageContainingAll("./geo.bin differs", "too large");
    disks.write("n2", "/srv/shop/geo.bin", "", "two");
    assertThat(warnings(deploy(web))).isEmpty();
  }

  @Test
  void what_another_project_writes_is_data() {
    deployFromTheBox("dist", SITE);
    var mount = new DataReport.UsedMount("/srv/shop/dist", "/out", true, false);
    disks.containers.put(
        "n2", List.of(new DataReport.DataUser("generator", false, "", "", "", List.of(mount))));
    client("laptop", "dist", "two");
    assertThat(warnings(deploy(SITE))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "silent node,n2 does not answer",
    "unreadable,n2 cannot read all files",
    "console,the console does not compare",
    "too many files,more than 10000 files"
  })
  void what_cannot_be_compared_warns_each_time_and_passes_strict(String cause, String reason) {
    deployFromTheBox(".", BUILT);
    client("laptop", ".", "one");
    Optional<FileDigests> some = Optional.of(new FileDigests(Map.of("main.js", "one"), false));
    switch (cause) {
      case "silent node" -> disks.silent.add("n2");
      case "unreadable" -> disks.unreadable.add("n2");
      case "console" -> directories.replaceAll((_, it) -> it.withDigests(Optional.empty()));
      default -> directories.replaceAll((_, it) -> it.withDigests(some));
    }
    for (int deploys = 0; deploys < 2; deploys++) {
      StackPlan plan = deploy(BUILT);
      assertThat(plan.changes()).isEmpty();
      assertThat(warnings(plan)).singleElement().asString().contains("may differ", reason);
    }
  }

  @Test
  void the_console_warns() {
    deployFromTheBox(".", BUILT);
    var request = shop.request("services: {" + BUILT + "}").withDirectory(Optional.of(directory));
    assertThat(warnings(shop.deploy(request).plan().orElseThrow()))
        .anyMatch(text -> text.contains("may differ") && text.contains("the console"));
  }

  @Test
  void a_silent_node_where_no_task_may_run_does_not_count() {
    deployFromTheBox(".", BUILT);
    disks.silent.add("n3");
    assertThat(warnings(deploy(BUILT))).isEmpty();
  }

  @Test
  void a_difference_among_too_many_files_is_still_refused() {
    deployFromTheBox(".", BUILT);
    client("laptop", ".", "two");
    FileDigests some = new FileDigests(Map.of("main.js", "two"), false);
    directories.replaceAll((_, found) -> found.withDigests(Optional.of(some)));
    assertThatThrownBy(() -> deploy(BUILT)).hasMessageContaining("differs from");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_rollback_says_that_mounted_code_stays(boolean isMounted) {
    String web = isMounted ? BUILT : "web: {build: .}";
    deployFromTheBox(".", web);
    shop.converge();
    build(2);
    deploy(web);
    assertThat(warnings(shop.rollBack()))
        .filteredOn(text -> text.contains("/srv/shop"))
        .hasSize(isMounted ? 1 : 0);
  }
}
