package dev.waggle.manager.core.commands.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stacks with volumes and binds, in snapshots that released versions wrote. A second file lists the
 * keys that each warned about. Never replace these files: add those of the next release.
 */
class ReleasedStacksTest {
  private static final List<String> SNAPSHOTS =
      List.of(
          "1ff6247",
          "2d70465",
          "2d70465-rules-2",
          "e96d416",
          "e96d416-rules-2",
          "7423cb7",
          "7423cb7-rules-2");
  private static final int SETTLE_SECONDS = 20;

  private static final List<Project> PROJECTS =
      Stream.of(
              "single",
              "replicas",
              "shared",
              "pinned",
              "overlap",
              "followers",
              "anonymous",
              "relative",
              "absolute")
          .flatMap(file -> Stream.of(Dialect.values()).map(dialect -> new Project(file, dialect)))
          .toList();

  private static final Map<String, Shop> UPGRADED = new HashMap<>();

  record Project(String file, Dialect dialect) {
    String name() {
      return file + "-" + dialect.apiName();
    }
  }

  /** Loads the snapshots and runs the current deciders before any plan, as after an upgrade. */
  @BeforeAll
  static void load() throws IOException {
    for (String snapshot : SNAPSHOTS) {
      Snapshot stored = EntryCodec.decodeSnapshot(bytes(snapshot + ".snapshot"));
      Shop shop = swarm(snapshot);
      shop.world.pass(stored.clusterMillis() / 1_000);
      shop.world.change(draft -> {
        stored.objects().forEach(draft::put);
        draft.requestFullCheck();
      });
      shop.world.upgrade();
      shop.world.pass(SETTLE_SECONDS);
      UPGRADED.put(snapshot, shop);
    }
  }

  static Stream<Arguments> stacks() {
    return SNAPSHOTS.stream()
        .flatMap(snapshot -> PROJECTS.stream().map(project -> Arguments.of(snapshot, project)));
  }

  @ParameterizedTest
  @MethodSource("stacks")
  void the_same_files_change_nothing_and_get_no_new_warning(String snapshot, Project project)
      throws IOException {
    Shop shop = UPGRADED.get(snapshot);
    List<String> warned =
        text(snapshot + ".warnings")
            .lines()
            .filter(line -> line.startsWith(project.name()))
            .toList();

    // A user redeploys without naming a dialect. Only a stack without warnings passed --strict.
    StackPlan plan =
        plan(shop, project, request(shop, snapshot, project).withStrict(warned.isEmpty()));

    assertThat(plan.changes()).isEmpty();
    assertThat(plan.revision()).isEqualTo(1);
    assertThat(plan.dialect()).isEqualTo(project.dialect());
    List<String> added = new ArrayList<>(warnings(plan));
    warned.forEach(added::remove);
    if (snapshot.equals("2d70465-rules-2") && project.name().equals("relative-compose")) {
      // Corrected: this request has no directories, so nobody can tell whether ./html is current.
      assertThat(added.remove("relative-compose services.web.volumes[0]")).isTrue();
    }
    assertThat(added).as("new warnings among %s", plan.notes()).isEmpty();
    assertThat(StackReport.status(new Stack(shop.world.state(), project.name())).drift()).isEmpty();
  }

  /** Writes the files to add to this test's resources at the next release. */
  @Test
  void the_present_stacks_are_written_down() throws IOException {
    String name = "stacks-rules-2";
    Shop shop = swarm(name);
    // Skip the ids that the test that loads this snapshot will generate.
    IntStream.range(0, 10_000).forEach(_ -> shop.world.now().freshId());
    for (Project project : PROJECTS) {
      DeployRequest first =
          request(shop, name, project)
              .withDialect(Optional.of(project.dialect()))
              .withUseData(Optional.of(List.of("old", "old-2")));
      shop.submit(shop.command(project.name(), first));
    }
    shop.world.pass(SETTLE_SECONDS);
    List<String> warnings = new ArrayList<>();
    for (Project project : PROJECTS) {
      StackPlan plan = plan(shop, project, request(shop, name, project));
      assertThat(plan.changes()).as(project.name()).isEmpty();
      warnings.addAll(warnings(plan));
    }
    Path target = Files.createDirectories(Path.of("target"));
    Files.write(
        target.resolve(name + ".snapshot"), EntryCodec.encode(shop.world.state().snapshot()));
    Files.write(target.resolve(name + ".warnings"), warnings);
  }

  /** A deploy refuses some new binds whose files the nodes lack. */
  private static Shop swarm(String snapshot) {
    Shop shop = new Shop();
    if (snapshot.endsWith("-rules-2")) {
      for (Dialect dialect : Dialect.values()) {
        String project = "/home/anna/relative-" + dialect.apiName() + "/";
        shop.disks.fill(project + "empty.json", "n1");
        Stream.of(project + "html", project + "proxy.conf", "/srv/uploads", "/etc/localtime")
            .forEach(path -> shop.disks.fill(path, "n1", "n2", "n3"));
      }
    }
    return shop;
  }

  private static DeployRequest request(Shop shop, String snapshot, Project project)
      throws IOException {
    shop.files.put("empty.json", "");
    shop.files.put("proxy.conf", "listen 80\n");
    String file = text(project.file() + ".yaml");
    // Up to 0.4, both dialects of a file could start on the same data. They are duplicates now.
    if (!snapshot.matches("1ff6247|2d70465.*") && project.dialect() == Dialect.DOCKER) {
      file =
          file.replaceAll("/srv/db|/srv/uploads|\\.\\./backups", "$0-2")
              .replace("external: true", "external: true, name: old-2");
    }
    // Up to 0.5, they could also write to one file server.
    if (!snapshot.matches("1ff6247|(2d70465|e96d416).*") && project.dialect() == Dialect.DOCKER) {
      file = file.replace(":/export", ":/export-2");
    }
    return shop.request(file).withDirectory(Optional.of("/home/anna/" + project.name()));
  }

  private static StackPlan plan(Shop shop, Project project, DeployRequest request) {
    Draft draft = new Draft(shop.world.state());
    StackCommand command = shop.command(project.name(), request);
    return command.decide(draft, shop.world.now()).orThrow().plan().orElseThrow();
  }

  /** Returns the warnings' keys, without their texts, which may change. */
  private static List<String> warnings(StackPlan plan) {
    return plan.notes().stream()
        .filter(note -> note.level() != Note.Level.INFO)
        .map(note -> plan.stack() + " " + note.key())
        .toList();
  }

  private static String text(String name) throws IOException {
    return new String(bytes(name), UTF_8);
  }

  private static byte[] bytes(String name) throws IOException {
    try (InputStream in = ReleasedStacksTest.class.getResourceAsStream("released/" + name)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    }
  }
}
