package dev.waggle.manager.adapter.images;

import static dev.waggle.manager.adapter.images.SavedImage.blob;
import static dev.waggle.manager.adapter.images.SavedImage.layer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.image.Blob;
import dev.waggle.model.meta.Sha256;
import dev.waggle.node.DiskSpace;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlobStoreTest {
  private static final byte[] BYTES = layer(200_000);
  private static final Blob BLOB = blob(BYTES);

  @TempDir Path dir;
  private long free = Long.MAX_VALUE;
  private final List<Long> offsets = new ArrayList<>();
  private BlobStore store;

  @BeforeEach
  void emptyStore() {
    store =
        new BlobStore(
            dir,
            () ->
                free - Stream.of(dir.toFile().listFiles()).mapToLong(file -> file.length()).sum());
  }

  private InputStream source(long offset) {
    offsets.add(offset);
    return new ByteArrayInputStream(BYTES, (int) offset, BYTES.length);
  }

  @Test
  void a_copy_stops_when_others_use_the_space_and_resumes_later() throws IOException {
    BlobStore.Source whileDiskFills =
        offset -> {
          free = DiskSpace.IMAGE_RESERVE_BYTES + 100_000;
          return source(offset);
        };
    assertThatThrownBy(() -> store.fetch(BLOB, whileDiskFills)).hasMessageContaining("2 GB");
    assertThatThrownBy(() -> store.fetch(BLOB, this::source)).hasMessageContaining("2 GB");
    store.sweep(() -> Optional.of(Set.of(BLOB.digest())));
    free = Long.MAX_VALUE;
    store.fetch(BLOB, this::source);
    assertThat(offsets).containsExactly(0L, 65_536L);
    assertThat(store.file(BLOB)).hasBinaryContent(BYTES);
  }

  @Test
  void a_wrong_copy_is_dropped() {
    assertThatThrownBy(() -> store.fetch(BLOB, _ -> source(1))).hasMessageContaining("damaged");
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void reading_a_damaged_file_fails_and_deletes_it() throws IOException {
    Files.write(store.file(BLOB), new byte[BYTES.length]);
    try (InputStream in = store.open(BLOB, 0)) {
      assertThatThrownBy(() -> in.readNBytes(BYTES.length)).isInstanceOf(IOException.class);
    }
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void a_file_that_is_copied_in_counts_once_it_is_whole() throws IOException {
    Path file = Files.write(store.file(BLOB), Arrays.copyOf(BYTES, 10));
    assertThat(store.verify(BLOB)).isFalse();
    assertThat(file).exists();
    Files.write(file, BYTES);
    assertThat(store.verify(BLOB)).isTrue();
    assertThat(store.hashedBytes()).isEqualTo(BYTES.length);
  }

  @Test
  void a_sweep_spares_adds_and_foreign_files_and_needs_a_list() throws IOException {
    store.fetch(BLOB, this::source);
    Path spool = new BlobStore(dir).newSpoolFile(); // as a crash leaves it
    Files.createFile(dir.resolve("notes"));
    store.addLock().lock();
    store.sweep(() -> Optional.of(Set.of()));
    store.addLock().unlock();
    assertThat(spool).exists();

    store.sweep(Optional::empty);
    assertThat(dir.toFile().list()).containsOnly("notes", Sha256.hex(BYTES));
    store.sweep(() -> Optional.of(Set.of()));
    assertThat(dir.toFile().list()).containsOnly("notes");
  }

  @Test
  void a_read_error_deletes_nothing() throws IOException {
    store.fetch(BLOB, this::source);
    try (InputStream in = store.open(BLOB, 0)) {
      Files.write(store.file(BLOB), new byte[0]);
      assertThatThrownBy(in::read).isInstanceOf(IOException.class);
    }
    assertThat(store.file(BLOB)).exists();
    Files.write(store.file(BLOB), new byte[BYTES.length]);
    assertThat(store.isReadable(BLOB)).as("read again").isFalse();
  }
}
