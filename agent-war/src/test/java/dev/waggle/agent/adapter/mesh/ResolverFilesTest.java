package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a shared resolver is signalled to reload. */
class ResolverFilesTest {
  @Test
  void many_small_changes_lead_to_a_whole_load_now_and_then(@TempDir Path directory) {
    ResolverFiles files = new ResolverFiles(directory, "names");

    List<Boolean> signals =
        IntStream.range(0, 100)
            .mapToObj(i -> files.writeParts(Map.of(0, ("10.0.0.1 n" + i + "\n").repeat(500)), 0))
            .toList();

    assertThat(signals).containsOnlyOnce(true).startsWith(false).endsWith(false);
  }
}
