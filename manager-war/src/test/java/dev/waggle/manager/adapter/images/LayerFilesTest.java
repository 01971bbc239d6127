package dev.waggle.manager.adapter.images;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LayerFilesTest {
  private final BlobStore store;
  private final LayerFiles files;

  LayerFilesTest(@TempDir Path directory) {
    store = new BlobStore(directory, () -> Long.MAX_VALUE);
    files = new LayerFiles(store);
  }

  private Blob stored(byte[] bytes) throws IOException {
    Blob blob = SavedImage.blob(bytes);
    store.fetch(blob, _ -> new ByteArrayInputStream(bytes));
    return blob;
  }

  /** Each entry is NAME=TEXT. */
  private Blob layer(String... entries) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(packed)) {
      for (String entry : entries) {
        String[] parts = entry.split("=", 2);
        SavedImage.put(tar, new TarArchiveEntry(parts[0]), parts[1].getBytes(UTF_8));
      }
    }
    return stored(packed.toByteArray());
  }

  @Test
  void later_layers_replace_and_remove_files() throws IOException {
    Blob base =
        layer("bin/sh=" + "x".repeat(100_000), "lib/=", "lib/a=1", "lib/cache/b=1", "lib2/c=1");
    Blob top = layer("./lib/a=2", "lib/.wh.cache=", "lib/.keep=", "lib/same=2");
    Map<String, String> digests = files.digests(List.of(base, top), List.of("/lib"));
    assertThat(digests).containsOnlyKeys("/lib/a", "/lib/same");
    assertThat(digests.get("/lib/a")).isEqualTo(digests.get("/lib/same"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"name", "headers", "sparse"})
  void a_layer_that_would_exhaust_the_leader_is_not_listed(String trouble) throws IOException {
    TarArchiveEntry entry =
        new TarArchiveEntry("lib/" + "a".repeat(trouble.equals("name") ? 2_000 : 1));
    if (trouble.equals("headers")) {
      IntStream.range(0, 101).forEach(i -> entry.addPaxHeader("h" + i, "x"));
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(packed)) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      if (trouble.equals("sparse")) {
        String header = "24 GNU.sparse.size=9999\n25 GNU.sparse.map=9998,1\n";
        SavedImage.put(tar, new TarArchiveEntry("pax", (byte) 'x'), header.getBytes(UTF_8));
      }
      SavedImage.put(tar, entry, new byte[1]);
    }
    assertThat(files.digests(List.of(stored(packed.toByteArray())), List.of("/lib"))).isEmpty();
  }

  @Test
  void a_missing_or_foreign_layer_is_left_out() throws IOException {
    List<Blob> layers =
        List.of(SavedImage.blob(new byte[1]), stored(SavedImage.layer(5_000)), layer("a=1"));
    assertThat(files.digests(layers, List.of("/"))).containsOnlyKeys("/a");
  }

  @Test
  void the_config_names_the_volumes() throws IOException {
    Blob config = stored(SavedImage.json("{'config':{'Volumes':{'/data':{}}}}"));
    assertThat(files.volumes(new ImageContent(config, config, List.of(), "linux", "amd64")))
        .containsExactly("/data");
  }
}
