package dev.waggle.manager.app.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.api.BackupPart;
import dev.waggle.model.spec.Payload;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A node accepts only contiguous parts of a backup upload, within its size limit. */
class UploadTest {
  private final Upload upload = new Upload(10);

  private void add(long size, long offset, int length) {
    upload.add(new BackupPart(size, offset, Optional.of(Payload.of(new byte[length]))), 0);
  }

  @Test
  void a_part_that_does_not_fit_changes_nothing() {
    add(8, 0, 4);
    assertThatThrownBy(() -> add(11, 0, 4)).hasMessageContaining("--heap");
    assertThatThrownBy(() -> add(-1, 0, 0)).hasMessageContaining("does not continue");
    assertThatThrownBy(() -> add(8, 5, 3)).hasMessageContaining("does not continue");
    assertThatThrownBy(() -> add(8, 4, 5)).hasMessageContaining("does not continue");
    add(8, 4, 4);

    assertThat(upload.take().remaining()).isEqualTo(8);
    assertThatThrownBy(upload::take).hasMessageContaining("no backup was sent");
  }

  @Test
  void an_abandoned_upload_is_dropped() {
    add(8, 0, 4);
    upload.expire(TimeUnit.MINUTES.toNanos(6));

    assertThatThrownBy(upload::take).hasMessageContaining("no backup was sent");
  }
}
