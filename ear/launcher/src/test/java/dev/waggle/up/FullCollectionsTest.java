package dev.waggle.up;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class FullCollectionsTest {
  private long size = 70;
  private long count;
  private final FullCollections collections =
      new FullCollections(() -> size, () -> count, this::collect);

  private void collect() {
    count++;
    size = 100;
  }

  @Test
  void each_growth_beyond_the_size_that_the_last_one_left_causes_one() {
    collections.afterYoungCollection();
    assertThat(count).isZero();

    size = 71;
    collections.afterYoungCollection();
    collections.afterYoungCollection();
    assertThat(count).isOne();

    size = 101;
    collections.afterYoungCollection();
    assertThat(count).isEqualTo(2);
  }

  @Test
  void one_that_the_jvm_ran_itself_is_not_repeated() {
    collect();

    collections.afterYoungCollection();
    collections.afterYoungCollection();

    assertThat(count).isOne();
  }

  /** Left alone, the heap would end with more than 700 MB. */
  @Test
  @Timeout(120)
  void a_real_heap_grows_with_what_lives_and_not_with_garbage() throws IOException {
    assertThat(heapMegabytesWith("-XX:+UseSerialGC")).isBetween(40L, 400L);
  }

  @Test
  @Timeout(120)
  void a_jvm_with_another_collector_runs() throws IOException {
    assertThat(heapMegabytesWith("-XX:+UseG1GC")).isGreaterThan(40);
  }

  private static long heapMegabytesWith(String collector) throws IOException {
    Process jvm =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                collector,
                "-Xms32m",
                "-Xmx1g",
                "-cp",
                System.getProperty("java.class.path"),
                Churn.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    return Long.parseLong(new String(jvm.getInputStream().readAllBytes(), UTF_8).strip());
  }

  /** Keeps 40 MB alive, long enough to be promoted, and prints the heap's size at the end. */
  static final class Churn {
    private Churn() {}

    public static void main(String[] arguments) throws InterruptedException {
      FullCollections.runWhenHeapGrows();
      byte[][] live = new byte[400][];
      for (int at = 0; at < 8000; at++) {
        live[at % live.length] = new byte[100_000];
        if (at % 10 == 0) {
          Thread.sleep(1); // the listener has a thread of its own
        }
      }
      System.out.println(Runtime.getRuntime().totalMemory() >> 20);
    }
  }
}
