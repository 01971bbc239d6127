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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Stacks with volumes and binds, in a snapshot that 0.3 wrote. A second file lists the keys that it
 * warned about. Never replace these files: add those of the next release.
 */
class ReleasedStacksTest {
  private static final String VERSION = "1ff6247";
  private static final int SETTLE_SECONDS = 20;

  static final List<Project> PROJECTS =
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

  private static final Shop UPGRADED = new Shop();

  record Project(String file, Dialect dialect) {
    String name() {
      return file + "-" + dialect.apiName();
    }
  }

  /** Loads the snapshot and runs the current deciders before any plan, as after an upgrade. */
  @BeforeAll
  static void load() throws IOException {
    Snapshot stored = EntryCodec.decodeSnapshot(bytes(VERSION + ".snapshot"));
    UPGRADED.world.pass(stored.clusterMillis() / 1_000);
    UPGRADED.world.change(
        draft -> {
          stored.objects().forEach(draft::put);
          draft.requestFullCheck();
        });
    UPGRADED.world.pass(SETTLE_SECONDS);
  }

  @ParameterizedTest
  @FieldSource("PROJECTS")
  void the_same_files_change_nothing_and_get_no_new_warning(Project project) throws IOException {
    List<String> warned =
        text(VERSION + ".warnings")
            .lines()
            .filter(line -> line.startsWith(project.name()))
            .toList();

    // A user redeploys without naming a dialect. Only a stack without warnings passed --strict.
    StackPlan plan =
        plan(UPGRADED, project, request(UPGRADED, project).withStrict(warned.isEmpty()));

    assertThat(plan.changes()).isEmpty();
    assertThat(plan.revision()).isEqualTo(1);
    assertThat(plan.dialect()).isEqualTo(project.dialect());
    List<String> added = new ArrayList<>(warnings(plan));
    warned.forEach(added::remove);
    assertThat(added).as("new warnings among %s", plan.notes()).isEmpty();
    assertThat(StackReport.status(new Stack(UPGRADED.world.state(), project.name())).drift())
        .isEmpty();
  }

  /** Writes the files to add to this test's resources at the next release. */
  @Test
  void the_present_stacks_are_written_down() throws IOException {
    Shop shop = new Shop();
    // Skip the ids that the test that loads this snapshot will generate.
    IntStream.range(0, 10_000).forEach(any -> shop.world.now().freshId());
    for (Project project : PROJECTS) {
      DeployRequest first = request(shop, project).withDialect(Optional.of(project.dialect()));
      shop.submit(shop.command(project.name(), first));
    }
    shop.world.pass(SETTLE_SECONDS);
    List<String> warnings = new ArrayList<>();
    for (Project project : PROJECTS) {
      StackPlan plan = plan(shop, project, request(shop, project));
      assertThat(plan.changes()).as(project.name()).isEmpty();
      warnings.addAll(warnings(plan));
    }
    Path target = Files.createDirectories(Path.of("target"));
    Files.write(
        target.resolve("stacks.snapshot"), EntryCodec.encode(shop.world.state().snapshot()));
    Files.write(target.resolve("stacks.warnings"), warnings);
  }

  private static DeployRequest request(Shop shop, Project project) throws IOException {
    shop.files.put("empty.json", "");
    shop.files.put("proxy.conf", "listen 80\n");
    return shop.request(text(project.file() + ".yaml"))
        .withDirectory(Optional.of("/home/anna/" + project.name()));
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
