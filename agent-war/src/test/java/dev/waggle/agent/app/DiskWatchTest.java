package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.app.DiskWatch.Space;
import dev.waggle.model.object.node.DiskShortage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
  private static final long MB = 1_000_000;
  private static final Path DATA = Path.of("/data");
  private static final Path ENGINE = Path.of("/engine");
  private static final Path IMAGES = Path.of("/containerd");

  private final Map<Path, Space> disks = new HashMap<>();
  private final DiskWatch watch = new DiskWatch(DATA, path -> Optional.ofNullable(disks.get(path)));
  private long millis;

  private List<String> with(Path directory, long freeMb, long sizeMb) {
    disks.put(directory, new Space(freeMb * MB, sizeMb * MB));
    millis += 60_000;
    return watch.warnings(List.of(IMAGES, ENGINE), millis);
  }

  @Test
  void a_node_is_short_of_space_by_its_fullest_disk_and_for_a_while_after_a_wait() {
    with(DATA, 400, 1_000);
    assertThat(watch.shortage(false, millis)).isEmpty();
    with(ENGINE, 1_900, 50_000);
    assertThat(watch.shortage(false, millis)).contains(DiskShortage.LOW);
    with(IMAGES, 150, 20_000);
    assertThat(watch.shortage(false, millis)).contains(DiskShortage.FULL);
    with(IMAGES, 9_000, 20_000);
    assertThat(watch.shortage(true, millis)).contains(DiskShortage.FULL);
    assertThat(watch.shortage(false, millis + 299_000)).contains(DiskShortage.FULL);
    assertThat(watch.shortage(false, millis + 300_000)).contains(DiskShortage.LOW);
  }

  @Test
  void a_disk_is_named_before_it_is_full_and_no_longer_when_it_has_room() {
    assertThat(with(DATA, 1_000, 50_000)).isEmpty();
    assertThat(with(DATA, 999, 50_000))
        .containsExactly("the disk of /data has less than 1000 MB free: free some space")
        .isEqualTo(with(DATA, 500, 50_000));
    assertThat(with(DATA, 0, 50_000)).containsExactly("the disk of /data is full: free some space");
    assertThat(with(DATA, 2_000, 50_000)).isEmpty();
  }

  @Test
  void only_the_engines_disk_is_logged_since_the_manager_war_logs_the_other() {
    List<Object> logged = new ArrayList<>();
    Logger log = Logger.getLogger(DiskWatch.class.getName());
    log.setFilter(line -> !logged.add(line.getParameters()[0]));
    try {
      with(DATA, 0, 50_000);
      with(ENGINE, 0, 80_000);
      assertThat(with(ENGINE, 0, 80_000)).hasSize(2);
    } finally {
      log.setFilter(null);
    }
    assertThat(logged).containsExactly("the disk of /engine is full: free some space");
  }

  @Test
  void a_small_disk_is_low_below_a_tenth() {
    assertThat(with(DATA, 50, 500)).isEmpty();
    assertThat(with(DATA, 49, 500)).singleElement().asString().contains("less than 50 MB");
  }

  @Test
  void the_engines_disk_is_named_too_unless_it_is_the_same() {
    with(DATA, 5_000, 50_000);
    assertThat(with(ENGINE, 0, 80_000)).singleElement().asString().contains("/engine is full");
    assertThat(with(DATA, 0, 50_000)).hasSize(2);
    assertThat(with(ENGINE, 0, 50_000)).singleElement().asString().contains("/data is full");
  }

  @Test
  void a_directory_that_is_not_there_is_not_full() {
    assertThat(DiskWatch.measure(Path.of("/no/such/directory"))).isEmpty();
  }

  @Test
  void the_images_may_have_a_disk_of_their_own() {
    with(ENGINE, 5_000, 80_000);
    assertThat(with(IMAGES, 0, 20_000)).singleElement().asString().contains("/containerd is full");
  }
}
