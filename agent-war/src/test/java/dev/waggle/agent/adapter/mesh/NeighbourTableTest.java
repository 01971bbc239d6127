package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NeighbourTableTest {
  @TempDir private Path settings;

  private void given(String first, String second, String third) throws IOException {
    Files.writeString(settings.resolve("gc_thresh1"), first + "\n");
    Files.writeString(settings.resolve("gc_thresh2"), second + "\n");
    Files.writeString(settings.resolve("gc_thresh3"), third + "\n");
  }

  @Test
  void the_defaults_of_linux_are_raised_to_dockers_values() throws IOException {
    given("128", "512", "1024");

    NeighbourTable.raiseLimits(settings);

    assertThat(settings.resolve("gc_thresh1")).hasContent("8192");
    assertThat(settings.resolve("gc_thresh2")).hasContent("49152");
    assertThat(settings.resolve("gc_thresh3")).hasContent("65536");
  }

  @Test
  void a_higher_limit_is_not_lowered() throws IOException {
    given("128", "512", "100000");

    NeighbourTable.raiseLimits(settings);

    assertThat(settings.resolve("gc_thresh3")).hasContent("100000");
  }

  @Test
  void a_namespace_without_the_limits_is_left_alone() {
    NeighbourTable.raiseLimits(settings);

    assertThat(settings).isEmptyDirectory();
  }
}
