package dev.waggle.agent.adapter.engine.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.api.DataSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataSizesTest {
  private static final Map<String, String> ONE = Map.of("a", "/a");

  private final List<String> measured = new ArrayList<>();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private long seconds;
  private long takesSeconds = 10;
  private final DataSizes usage =
      new DataSizes(this::measure, background::add, () -> TimeUnit.SECONDS.toNanos(seconds));

  private DataSize measure(String path) {
    measured.add(path);
    seconds += takesSeconds;
    return new DataSize(Optional.of(7L), Optional.empty(), Optional.empty(), false, false);
  }

  @Test
  void a_caller_never_waits_and_many_start_one_measurement() {
    assertThat(usage.of(ONE)).containsEntry("a", DataSize.UNKNOWN.whileMeasuring());
    usage.of(ONE);
    background.remove().run();
    assertThat(usage.of(ONE).get("a").bytes()).contains(7L);
    assertThat(measured).containsExactly("/a");
    assertThat(background).isEmpty();
  }

  @Test
  void a_slow_measurement_lasts_longer_and_is_shown_until_the_next() {
    usage.of(ONE);
    background.remove().run();
    seconds += 259;
    assertThat(usage.of(ONE).get("a").measuring()).isFalse();
    seconds++;
    DataSize old = usage.of(ONE).get("a");
    assertThat(old.measuring()).isTrue();
    assertThat(old.bytes()).contains(7L);
  }

  @Test
  void it_stops_when_nobody_asks_and_goes_on_with_what_it_lacks() {
    Map<String, String> three = new TreeMap<>(Map.of("a", "/a", "b", "/b", "c", "/c"));
    takesSeconds = 40;
    usage.of(three);
    background.remove().run();
    assertThat(measured).containsExactly("/a", "/b");
    seconds += 3_600;
    usage.of(three);
    background.remove().run();
    assertThat(measured).containsExactly("/a", "/b", "/c", "/a");
  }

  @Test
  void du_counts_behind_a_link_and_gives_no_number_for_a_missing_path(@TempDir Path dir)
      throws IOException {
    byte[] content = new byte[1 << 20];
    new Random(1).nextBytes(content);
    Path data = Files.createDirectory(dir.resolve("a b"));
    Files.write(data.resolve("file"), content);
    Path link = Files.createSymbolicLink(dir.resolve("link"), data);
    DataSize size = DataSizes.measure(link.toString(), Duration.ofMinutes(1));
    assertThat(size.bytes().orElseThrow()).isBetween(1L << 20, 2L << 20);
    assertThat(size.freeBytes()).isPresent();
    DataSize missing = DataSizes.measure(dir + "/none", Duration.ofMinutes(1));
    assertThat(missing.bytes()).isEmpty();
    assertThat(missing.cutShort()).isFalse();
  }
}
