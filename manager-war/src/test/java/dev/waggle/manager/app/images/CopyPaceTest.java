package dev.waggle.manager.app.images;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

class CopyPaceTest {
  @Test
  void a_slow_source_is_left_only_for_another() {
    send(new CopyPace(false, () -> false), 1);
    send(new CopyPace(true, () -> false), 2 << 20);
    assertThatThrownBy(() -> send(new CopyPace(true, () -> false), 1)).hasMessage("too slow");
  }

  @Test
  void a_newer_image_goes_first() {
    assertThatThrownBy(() -> send(new CopyPace(false, () -> true), 2 << 20))
        .isInstanceOf(CancellationException.class);
  }

  private static void send(CopyPace pace, long bytesPerSecond) {
    for (long now = 0; now < 30_000; now += 1_000) {
      pace.onBytes(bytesPerSecond, now);
    }
  }
}
