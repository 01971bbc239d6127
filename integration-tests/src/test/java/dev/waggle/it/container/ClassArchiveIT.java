package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that nodes load classes from the archive made by {@code bin/waggle prepare}. The JVM
 * silently ignores the archive if even a jar's timestamp differs.
 */
@Timeout(600)
class ClassArchiveIT {
  private static final String ARCHIVED = "source: shared objects file (top)";
  private static final Pattern MAPPING =
      Pattern.compile("/classes-\\d+\\.jsa\nSize: +(\\d+).*?Anonymous: +(\\d+)", Pattern.DOTALL);

  @TempDir private Path dir;

  @Test
  void the_classes_of_the_server_and_of_both_applications_come_out_of_it() throws IOException {
    Path log = dir.resolve("classes.log");

    try (NodeProcess node = NodeProcess.withJavaOptions("-Xlog:class+load:file=" + log)) {
      assertThat(node.api().get("/_ping").status()).isEqualTo(200);
      List<String> loaded = Files.readAllLines(log);

      assertThat(archived(loaded, "org.glassfish.")).isGreaterThan(0.9);
      assertThat(archived(loaded, "dev.waggle.manager.")).isGreaterThan(0.5);
      assertThat(archived(loaded, "dev.waggle.agent.")).isGreaterThan(0.5);
      assertThat(Path.of("/proc/" + node.pid() + "/maps"))
          .as("and the native library of TLS from its own jar")
          .content()
          .contains("libamazonCorrettoCryptoProvider");
    }
  }

  @Test
  void much_of_it_stays_in_the_page_cache_unless_the_user_asks_for_a_random_address()
      throws IOException {
    try (NodeProcess node = NodeProcess.withJavaOptions("")) {
      assertThat(ownShareOfArchive(node)).isLessThan(0.6);
    }
    try (NodeProcess node = NodeProcess.withJavaOptions("-XX:ArchiveRelocationMode=1")) {
      assertThat(ownShareOfArchive(node)).isGreaterThan(0.7);
    }
  }

  /** The server ignores a {@code context.xml} that it does not understand. */
  @Test
  void the_server_keeps_no_copies_of_the_class_files() throws IOException {
    String jcmd = System.getProperty("java.home") + "/bin/jcmd";

    try (NodeProcess node = NodeProcess.withJavaOptions("")) {
      Process histogram = new ProcessBuilder(jcmd, "" + node.pid(), "GC.class_histogram").start();

      assertThat(histogram.inputReader().lines().filter(line -> line.contains("org.apache.naming")))
          .anyMatch(line -> line.endsWith(".resources.ProxyDirContext"))
          .noneMatch(line -> line.endsWith(".resources.CacheEntry"));
    }
  }

  @Test
  void an_archive_that_cannot_be_read_is_left_alone() throws IOException {
    Path archive = dir.resolve("classes.jsa");
    Files.writeString(archive, "no archive");

    try (NodeProcess node = NodeProcess.withJavaOptions("-XX:SharedArchiveFile=" + archive)) {
      assertThat(node.api().get("/_ping").status()).isEqualTo(200);
    }
  }

  /** Returns the fraction of the mapped archive that the JVM has written to. */
  private static double ownShareOfArchive(NodeProcess node) throws IOException {
    Matcher mapping = MAPPING.matcher(Files.readString(Path.of("/proc/" + node.pid() + "/smaps")));
    double size = 0;
    double own = 0;
    while (mapping.find()) {
      size += Long.parseLong(mapping.group(1));
      own += Long.parseLong(mapping.group(2));
    }
    assertThat(size).as("kB of the archive").isPositive();
    return own / size;
  }

  /**
   * Returns the fraction of the package's classes loaded from the archive. Hidden classes cannot be
   * archived, and classes that both applications contain are archived only once.
   */
  private static double archived(List<String> loaded, String prefix) {
    List<String> named =
        loaded.stream()
            .filter(line -> line.contains("] " + prefix))
            .filter(line -> !line.contains("/0x") && !line.contains("$Proxy"))
            .toList();
    assertThat(named).as(prefix).hasSizeGreaterThan(20);
    return named.stream().filter(line -> line.contains(ARCHIVED)).count() / (double) named.size();
  }
}
