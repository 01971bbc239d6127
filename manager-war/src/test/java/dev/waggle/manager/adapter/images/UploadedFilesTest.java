package dev.waggle.manager.adapter.images;

import static dev.waggle.manager.adapter.images.SavedImage.blob;
import static dev.waggle.manager.adapter.images.SavedImage.gzip;
import static dev.waggle.manager.adapter.images.SavedImage.json;
import static dev.waggle.manager.adapter.images.SavedImage.layer;
import static dev.waggle.manager.adapter.images.SavedImage.upload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.images.SavedImage.Layout;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import dev.waggle.node.DiskSpace;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UploadedFilesTest {
  private static final byte[] BASE = layer(200_000);
  private static final byte[] TOP = layer(700);

  @TempDir Path dir;
  private long free = Long.MAX_VALUE;
  private long announced = 1_000_000;
  private BlobStore store;
  private SavedImage image;

  @BeforeEach
  void emptyStore() throws IOException {
    store = new BlobStore(dir, () -> free);
    image = new SavedImage(Layout.CLASSIC, BASE, TOP);
  }

  private ImageContent send(byte[] body, Blob... known) throws IOException {
    try (UploadedFiles files = new UploadedFiles(store, announced)) {
      files.receive(new ByteArrayInputStream(body));
      assertThat(store.sweep(Optional::empty)).as("needs no lock, and loses nothing").isTrue();
      return files.keep(image.id(), List.of(known));
    }
  }

  private void assertRefused(String reason, byte[] body, Blob... known) {
    String[] before = dir.toFile().list();
    assertThatThrownBy(() -> send(body, known))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
    assertThat(dir.toFile().list()).containsExactlyInAnyOrder(before);
  }

  @Test
  void it_gives_the_image_that_the_managers_engine_would_give() throws IOException {
    ImageContent sent = send(upload(gzip(BASE), layer(5), image.config(), TOP));
    assertThat(dir.toFile().list()).hasSameSizeAs(sent.blobs());
    assertThat(new ImageArchives(store).read(new ByteArrayInputStream(image.tar())))
        .isEqualTo(sent);
  }

  @Test
  void only_a_known_and_intact_layer_may_be_left_out() throws IOException {
    ImageContent whole = send(upload(BASE, TOP, image.config()));
    byte[] partial = upload(TOP, image.config());
    assertRefused("layer 1 is neither", partial);
    assertRefused("lacks its config", upload(TOP), blob(BASE), whole.config());
    assertThat(send(partial, blob(BASE))).isEqualTo(whole);

    Files.write(store.file(blob(BASE)), TOP);
    assertRefused("layer 1 is neither", partial, blob(BASE));
  }

  @Test
  void sizes_and_counts_are_limited() throws IOException {
    assertRefused("larger than announced", upload(BASE, gzip(new byte[900_000])));
    assertRefused("1,000 files", new byte[1_001 * Long.BYTES]);
    image = new SavedImage(Layout.CLASSIC, Collections.nCopies(129, TOP).toArray(byte[][]::new));
    assertRefused("128 layers", upload(TOP, image.config()));
    free = DiskSpace.IMAGE_RESERVE_BYTES + announced - 1;
    assertRefused("less than 2 GB", upload(TOP));
    announced = 10_000_000_001L;
    assertRefused("10 GB", upload(TOP));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'Env':hunter2} | malformed",
        "{'rootfs':{'diff_ids':['a']},'RootFS':{}} | twice",
        "{'rootfs':{'diff_ids':['a'],'DIFF_IDS':['b']}} | twice"
      })
  void a_bad_config_is_refused_and_not_quoted(String text, String reason) throws IOException {
    byte[] config = json(text);
    try (UploadedFiles files = new UploadedFiles(store, announced)) {
      files.receive(new ByteArrayInputStream(upload(config)));
      assertThatThrownBy(() -> files.keep(blob(config).digest(), List.of()))
          .hasMessageContaining(reason)
          .hasMessageNotContaining("hunter2");
    }
  }

  @Test
  void a_damaged_upload_gives_the_right_image_or_leaves_nothing() throws IOException {
    image = new SavedImage(Layout.CLASSIC, TOP, layer(20));
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] body = upload(gzip(layer(20)), image.config(), TOP);
      int at = random.nextInt(seed % 3 == 0 ? 60 : body.length);
      body[at] ^= (byte) (1 << random.nextInt(8));
      try {
        assertThat(send(seed % 2 == 0 ? body : Arrays.copyOf(body, at)).layers())
            .containsExactly(blob(TOP), blob(layer(20)));
        store.sweep(() -> Optional.of(Set.of()));
      } catch (IOException e) {
        assertThat(e.getMessage()).as("seed " + seed).isNotBlank();
        assertThat(dir).isEmptyDirectory();
      }
    }
  }
}
