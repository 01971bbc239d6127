package dev.waggle.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The README and the pages in {@code docs} name classes, tests, packages and pages that exist. */
class DocumentationTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  /** Names that look like our classes but are not: API fields and values, and JVM settings. */
  private static final Set<String> OTHER_NAMES =
      Set.of(
          "AllowOlder",
          "Awaited",
          "Cleanup",
          "CleanupAfter",
          "FailedTask",
          "NoPrune",
          "UnlessConverted",
          "CompilerThreadPriority",
          "Compose",
          "ControlAvailable",
          "Date",
          "CreateMountpoint",
          "Files",
          "Record",
          "Rules",
          "Set",
          "StartStopped",
          "Recipes",
          "UpdateRecipes",
          "Stopping",
          "UseData",
          "DoNotReuse",
          "Err",
          "Cursor",
          "Data",
          "Directories",
          "Directory",
          "Disconnected",
          "Down",
          "EnvFiles",
          "Force",
          "ForceRotate",
          "ForceUpdate",
          "Grace",
          "Image",
          "Keep",
          "MaxAttempts",
          "MaxConcurrent",
          "Message",
          "Next",
          "OOMKilled",
          "Optional",
          "Preparing",
          "PreviousSpec",
          "Profiles",
          "Prune",
          "Reachable",
          "ReadOnlyForceRecursive",
          "ReadOnlyNonRecursive",
          "Reasons",
          "RegistryAuth",
          "Replicas",
          "Revision",
          "Rollback",
          "RootRotationInProgress",
          "Services",
          "StopTimeout",
          "Strict",
          "TaskHistoryRetentionLimit",
          "TimeoutStopSec",
          "TotalCompletions",
          "Unknown",
          "Unreachable",
          "Versions",
          "Warning",
          "Window");

  private static final Pattern IN_BACKTICKS = Pattern.compile("`([^`]+)`");
  private static final Pattern DECLARED =
      Pattern.compile("\\b(?:class|record|interface|enum) ([A-Z]\\w*)");

  /** {@code Scheduler}, {@code core.engine.Round}, {@code RaftScenarioTest.r18…}. */
  private static final Pattern TYPE =
      Pattern.compile("((?:[a-z]\\w*\\.)*)([A-Z]\\w*[a-z]\\w*)(?:\\.[\\w.]*?\\*?(\\w+)([…*]?))?");

  /** {@code a_late_vote…} or {@code r18…}: a test of a class that the sentence has named before. */
  private static final Pattern TEST = Pattern.compile("([a-z][a-z0-9]*_\\w*|r\\d+)…");

  private static final Pattern PACKAGE_OR_FILE =
      Pattern.compile("(?:\\w+[./])?(?:core|adapter|app)(?:[./]\\w+)+(?:\\.java)?");

  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)#?([^)]*)\\)");

  private static final List<Path> PAGES = new ArrayList<>();
  private static final Map<Path, String> SOURCES = new HashMap<>();
  private static final Map<String, List<Path>> TYPES = new HashMap<>();

  @BeforeAll
  static void reads_pages_and_sources() throws IOException {
    PAGES.addAll(files(ROOT.resolve("docs"), ".md"));
    PAGES.add(ROOT.resolve("README.md"));
    PAGES.add(ROOT.resolve("CHANGELOG.md"));
    PAGES.add(ROOT.resolve("examples/README.md"));
    readModulesIn(ROOT);
    readModulesIn(ROOT.resolve("ear"));
    readModulesIn(ROOT.resolve("shared-model"));
  }

  private static void readModulesIn(Path directory) throws IOException {
    try (DirectoryStream<Path> modules = Files.newDirectoryStream(directory, "[a-z]*")) {
      for (Path module : modules) {
        for (Path file : files(module.resolve("src"), ".java")) {
          String text = Files.readString(file);
          SOURCES.put(file, text);
          Matcher type = DECLARED.matcher(text);
          while (type.find()) {
            TYPES.computeIfAbsent(type.group(1), _ -> new ArrayList<>()).add(file);
          }
        }
      }
    }
  }

  private static List<Path> files(Path directory, String ending) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> file.toString().endsWith(ending)).toList();
    }
  }

  @Test
  void what_a_page_names_in_backticks_exists() throws IOException {
    List<String> unknown = new ArrayList<>();
    for (Path page : PAGES) {
      unknown.addAll(unknown(page, Files.readAllLines(page)));
    }
    assertThat(unknown).as("correct the page, or add the name to OTHER_NAMES").isEmpty();
  }

  @Test
  void what_does_not_exist_is_told_with_page_and_line() {
    List<String> lines =
        List.of(
            "`Layering` `Layering.noStaticFieldChanges` `arch.Layering` `LayeringTest.a_m…`",
            "`Layerings` `Layering.noSuchRule` `agent.Layering` `LayeringTest.z_m…` `z_m…`",
            "`core.nowhere` `core/engine/Nobody.java` `core.leader` `docker service ls`");
    assertThat(unknown(ROOT.resolve("docs/page.md"), lines))
        .containsExactly(
            "docs/page.md:2: Layerings",
            "docs/page.md:2: Layering.noSuchRule",
            "docs/page.md:2: agent.Layering",
            "docs/page.md:2: LayeringTest.z_m…",
            "docs/page.md:2: z_m…",
            "docs/page.md:3: core.nowhere",
            "docs/page.md:3: core/engine/Nobody.java");
  }

  @Test
  void every_link_leads_to_a_page_and_a_heading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : PAGES) {
      Matcher link = LINK.matcher(Files.readString(page));
      while (link.find()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        if (!Files.exists(target)
            || !(link.group(2).isEmpty() || anchors(target).contains(link.group(2)))) {
          broken.add(ROOT.relativize(page) + ": " + link.group());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void the_readme_lists_every_page_of_the_manual() throws IOException {
    String readme = Files.readString(ROOT.resolve("README.md"));
    String contents = readme.substring(readme.indexOf("## Documentation"));

    assertThat(PAGES.stream().map(page -> ROOT.relativize(page).toString()))
        .filteredOn(page -> page.matches("docs/(guides|operation|reference)/.*"))
        .isNotEmpty()
        .filteredOn(page -> !contents.contains("(" + page + ")"))
        .isEmpty();
  }

  private static List<String> unknown(Path page, List<String> lines) {
    List<String> unknown = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String place = ROOT.relativize(page) + ":" + (i + 1) + ": ";
      IN_BACKTICKS
          .matcher(lines.get(i))
          .results()
          .map(found -> found.group(1))
          .filter(name -> !OTHER_NAMES.contains(name) && !exists(name))
          .forEach(name -> unknown.add(place + name));
    }
    return unknown;
  }

  /** Also returns true for text that is not a code reference, such as a command or an option. */
  private static boolean exists(String name) {
    Matcher type = TYPE.matcher(name);
    if (type.matches()) {
      String directory = "/" + type.group(1).replace('.', '/');
      String member = type.group(3) == null ? "" : type.group(3);
      String end = type.group(4) == null || type.group(4).isEmpty() ? "\\b" : "";
      Pattern used = Pattern.compile(member + end);
      return TYPES.getOrDefault(type.group(2), List.of()).stream()
          .anyMatch(file ->
              file.toString().contains(directory) && used.matcher(SOURCES.get(file)).find());
    }
    Matcher test = TEST.matcher(name);
    if (test.matches()) {
      return SOURCES.values().stream().anyMatch(text -> text.contains("void " + test.group(1)));
    }
    if (PACKAGE_OR_FILE.matcher(name).matches()) {
      String path = "/" + (name.endsWith(".java") ? name : name.replace('.', '/') + "/");
      return SOURCES.keySet().stream().anyMatch(file -> file.toString().contains(path));
    }
    return true;
  }

  /** Returns the anchors that GitHub generates for the page's headings. */
  private static List<String> anchors(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.startsWith("#"))
        .map(line -> line.replaceFirst("^#+ ", "").toLowerCase(Locale.ROOT))
        .map(line -> line.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }
}
