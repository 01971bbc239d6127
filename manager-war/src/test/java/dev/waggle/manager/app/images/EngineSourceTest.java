package dev.waggle.manager.app.images;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.images.BlobStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineSourceTest {
  @Test
  void a_full_disk_is_refused_before_the_engine_is_asked(@TempDir Path dir) {
    EngineSource source = new EngineSource(dir.resolve("none"), new BlobStore(dir, () -> 1));
    assertThatThrownBy(() -> source.read("unbuilt", MajorityWaitTest.STATE, (_, _, _, _) -> {}))
        .hasMessageContaining("2 GB");
  }
}
