package dev.waggle.manager.adapter.images;

import static dev.waggle.manager.adapter.images.SavedImage.blob;
import static dev.waggle.manager.adapter.images.SavedImage.json;
import static dev.waggle.manager.adapter.images.SavedImage.layer;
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
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ImageArchivesTest {
  private static final byte[] BASE = layer(1_000_000);
  private static final byte[] TOP = layer(700);

  @TempDir Path dir;
  private int writes;
  private long free = Long.MAX_VALUE;
  private BlobStore store;
  private ImageArchives archives;
  private SavedImage image;

  @BeforeEach
  void emptyStore() throws IOException {
    store =
        new BlobStore(
            dir.resolve("images"),
            () -> {
              writes++;
              return free;
            });
    archives = new ImageArchives(store, 6_000_000);
    image = new SavedImage(Layout.CLASSIC, TOP);
  }

  private ImageContent read(byte[] tar) throws IOException {
    return archives.read(new ByteArrayInputStream(tar));
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(dir)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private void assertStoresOnly(ImageContent content) throws IOException {
    assertThat(files()).hasSameSizeAs(content.blobs());
    for (Blob blob : content.blobs()) {
      assertThat(blob(Files.readAllBytes(store.file(blob)))).isEqualTo(blob);
    }
  }

  private void assertRefused(String reason) throws IOException {
    byte[] tar = image.tar();
    assertThatThrownBy(() -> read(tar))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
    assertThat(files()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void each_layout_gives_the_same_files(Layout layout) throws IOException {
    image = new SavedImage(layout, BASE, TOP, BASE);
    image.files.put("../outside", layer(5));
    ImageContent content = read(image.tar());
    assertThat(content.layers()).containsExactly(blob(BASE), blob(TOP), blob(BASE));
    assertThat(content.platform()).isEqualTo("linux/arm64");
    assertThat(content.manifest().digest())
        .as("the same in every version")
        .startsWith("sha256:642cc547c0f04d9d");
    assertStoresOnly(content);
  }

  @ParameterizedTest
  @EnumSource
  void a_stored_layer_is_not_written_again_unless_it_is_damaged(Layout layout) throws IOException {
    read(new SavedImage(layout, BASE).tar());
    byte[] next = new SavedImage(layout, BASE, TOP).tar();
    writes = 0;
    read(next);
    assertThat(writes).isLessThan(BASE.length / BlobStore.BUFFER_BYTES);

    Files.setLastModifiedTime(
        Files.write(store.file(blob(BASE)), new byte[BASE.length]), FileTime.fromMillis(0));
    read(next);
    assertThat(store.file(blob(BASE))).hasBinaryContent(BASE);
  }

  @Test
  void an_archive_cannot_claim_a_stored_layer_that_it_lacks() throws IOException {
    read(image.tar());
    image.files.remove(image.layerNames.getFirst());
    assertThatThrownBy(() -> read(image.tar()))
        .hasMessageContainingAll("layer 1 is missing", "package docker-buildx");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "[{'Config':'a'},{'Config':'b'}] | has 2 images", "[] | the config is missing",
            "null | the config is missing",
        "[null] | the config is missing", "[{'Config':'manifest.json'}] | the config is missing",
            "[{ | malformed JSON"
      })
  void a_bad_manifest_is_refused(String manifest, String reason) throws IOException {
    image.files.put("manifest.json", json(manifest));
    assertRefused(reason);
  }

  @Test
  void zstd_is_refused() throws IOException {
    image.files.put("layer", HexFormat.of().parseHex("28b52ffd00"));
    assertRefused("zstd");
  }

  @Test
  void the_unpacked_size_is_limited() throws IOException {
    image.files.put("bomb", SavedImage.gzip(new byte[6_000_000]));
    assertRefused("10 GB");
  }

  @Test
  void entries_are_limited() throws IOException {
    IntStream.range(0, 1_000).forEach(i -> image.files.put(i + "/", new byte[0]));
    assertRefused("1,000 entries");
  }

  @Test
  void json_is_limited() throws IOException {
    image.files.put("manifest.json", new byte[4_000_001]);
    assertRefused("4 MB");
  }

  @Test
  void headers_are_limited() throws IOException {
    image.paxHeaders.put("comment", "x".repeat(100_000));
    assertRefused("header");
  }

  @Test
  void the_reserve_stays_free() throws IOException {
    free = DiskSpace.IMAGE_RESERVE_BYTES + TOP.length - 1;
    assertRefused("less than 2 GB would stay free");
    assertRefused("docker builder prune");
  }

  @Test
  void a_damaged_archive_gives_the_right_image_or_leaves_nothing() throws IOException {
    Set<Boolean> outcomes = new HashSet<>();
    for (int seed = 0; seed < Integer.getInteger("waggle.archive.seeds", 200); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      image = new SavedImage(Layout.values()[seed % 3], TOP, layer(500));
      try {
        outcomes.add(isAccepted(damaged(image.tar(), random)));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
      store.sweep(() -> Optional.of(Set.of()));
    }
    assertThat(outcomes).hasSize(2);
  }

  private boolean isAccepted(byte[] tar) throws IOException {
    try {
      ImageContent content = read(tar);
      assertThat(content.config().digest()).isEqualTo(image.id());
      assertStoresOnly(content);
      return true;
    } catch (IOException e) {
      assertThat(e.getMessage()).isNotBlank();
      assertThat(files()).isEmpty();
      return false;
    }
  }

  private static byte[] damaged(byte[] tar, SplittableRandom random) {
    int at = random.nextInt(tar.length - 512);
    switch (random.nextInt(4)) {
      case 0 -> {
        return Arrays.copyOf(tar, at);
      }
      case 1 -> random.ints(6, 0, tar.length).forEach(i -> tar[i] = (byte) random.nextInt());
      case 2 ->
          tar[at / 512 * 512 + 156] =
              (byte) "125gxKLS".charAt(random.nextInt(8)); // an entry's type
      default ->
          System.arraycopy(tar, random.nextInt(tar.length / 512) * 512, tar, at / 512 * 512, 512);
    }
    return tar;
  }
}
