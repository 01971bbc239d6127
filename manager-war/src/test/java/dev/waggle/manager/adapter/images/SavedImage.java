package dev.waggle.manager.adapter.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.image.Blob;
import dev.waggle.model.meta.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** An archive as an engine saves it. Tests may change its files before they pack it. */
public final class SavedImage {
  public enum Layout {
    ENGINE_20,
    CLASSIC,
    CONTAINERD
  }

  final Map<String, byte[]> files = new LinkedHashMap<>();
  final Map<String, String> paxHeaders = new LinkedHashMap<>();
  final List<String> layerNames = new ArrayList<>();
  private final byte[] config;

  public SavedImage(Layout layout, byte[]... layers) throws IOException {
    for (byte[] layer : layers) {
      byte[] bytes = layout == Layout.CONTAINERD ? gzip(layer) : layer;
      String name =
          layout == Layout.ENGINE_20 ? Sha256.hex(Sha256.of(bytes)) + "/layer.tar" : name(bytes);
      layerNames.add(name);
      files.put(name, bytes);
    }
    config =
        json(
            "{'os':'linux','architecture':'arm64','author':null,'rootfs':{'diff_ids':%s}}"
                .formatted(
                    Stream.of(layers).map(layer -> "'" + blob(layer).digest() + "'").toList()));
    String configName = layout == Layout.ENGINE_20 ? Sha256.hex(config) + ".json" : name(config);
    files.put(configName, config);
    if (layout == Layout.CONTAINERD) {
      byte[] attestation =
          json("{'os':'unknown','architecture':'unknown','rootfs':{'diff_ids':[]}}");
      files.put(name(attestation), attestation);
    }
    files.put("manifest.json", json("[{'Config':'" + configName + "','RepoTags':null}]"));
  }

  public static byte[] layer(int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom(size).nextBytes(bytes);
    return bytes;
  }

  static Blob blob(byte[] bytes) {
    return new Blob("sha256:" + Sha256.hex(bytes), bytes.length);
  }

  static byte[] json(String singleQuoted) {
    return singleQuoted.replace('\'', '"').getBytes(UTF_8);
  }

  private static String name(byte[] bytes) {
    return "blobs/sha256/" + Sha256.hex(bytes);
  }

  static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    }
    return packed.toByteArray();
  }

  public byte[] config() {
    return config.clone();
  }

  /** The body of an upload of these files. */
  public static byte[] upload(byte[]... files) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] file : files) {
      body.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(file.length).array());
      body.writeBytes(file);
    }
    return body.toByteArray();
  }

  public String id() {
    return blob(config).digest();
  }

  /** Packs the files, after a link as engines write it for a repeated layer. */
  public byte[] tar() throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(packed)) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      TarArchiveEntry link = new TarArchiveEntry("again/layer.tar", TarArchiveEntry.LF_SYMLINK);
      link.setLinkName("../" + layerNames.getFirst());
      paxHeaders.forEach(link::addPaxHeader);
      put(tar, link, new byte[0]);
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        put(tar, new TarArchiveEntry(file.getKey()), file.getValue());
      }
    }
    return packed.toByteArray();
  }

  static void put(TarArchiveOutputStream tar, TarArchiveEntry entry, byte[] bytes)
      throws IOException {
    entry.setSize(bytes.length);
    entry.setModTime(0);
    tar.putArchiveEntry(entry);
    tar.write(bytes);
    tar.closeArchiveEntry();
  }
}
