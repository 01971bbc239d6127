package dev.waggle.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.meta.Sha256;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NewFilesTest {
  private static final String BASE = "base".repeat(50_000);
  private static final String TOP = "top".repeat(30_000);

  @TempDir Path dir;
  private final ByteArrayOutputStream tar = new ByteArrayOutputStream();

  private static String hex(String text) {
    return Sha256.hex(text.getBytes(UTF_8));
  }

  private void put(String name, byte[] bytes) {
    String header = "%-124s%011o\0%20s0".formatted(name + "\0", bytes.length, "");
    tar.writeBytes(Arrays.copyOf(header.getBytes(UTF_8), 512));
    tar.writeBytes(Arrays.copyOf(bytes, (bytes.length + 511) / 512 * 512));
  }

  private static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    }
    return packed.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(strings = {"20.10", "classic", "containerd"})
  void a_known_layer_and_the_tags_are_left_out(String store) throws IOException {
    for (String layer : List.of(TOP, BASE)) {
      byte[] plain = layer.getBytes(UTF_8);
      byte[] bytes = store.equals("containerd") ? gzip(plain) : plain;
      put(store.equals("20.10") ? "id/layer.tar" : "blobs/sha256/" + Sha256.hex(bytes), bytes);
    }
    String config = store.equals("20.10") ? hex("{}") + ".json" : "blobs/sha256/" + hex("{}");
    put(config, "{}".getBytes(UTF_8));
    put("manifest.json", ("[{\"Config\":\"" + config + "\",\"RepoTags\":[]}]").getBytes(UTF_8));
    tar.writeBytes(new byte[1024]);

    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    try (NewFiles files = new NewFiles(dir, Set.of("sha256:" + hex(BASE)))) {
      files.read(new ByteArrayInputStream(tar.toByteArray()));
      files.sendTo(sent::writeBytes);
      assertThat(files.length()).isEqualTo(sent.size());
      assertThat(files.query()).isEqualTo("config=sha256:" + hex("{}") + "&size=90002");
    }
    List<String> received = new ArrayList<>();
    DataInputStream body = new DataInputStream(new ByteArrayInputStream(sent.toByteArray()));
    while (body.available() > 0) {
      byte[] file = body.readNBytes((int) body.readLong());
      received.add(
          new String(new GZIPInputStream(new ByteArrayInputStream(file)).readAllBytes(), UTF_8));
    }
    assertThat(received).containsExactly(TOP, "{}");
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void an_archive_without_its_end_fails() throws IOException {
    put("layer", TOP.getBytes(UTF_8));
    try (NewFiles files = new NewFiles(dir, Set.of())) {
      assertThatThrownBy(() -> files.read(new ByteArrayInputStream(tar.toByteArray())))
          .isInstanceOf(IOException.class);
    }
  }
}
