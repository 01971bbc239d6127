package dev.waggle.manager.adapter.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads what {@code docker save} writes, from a classic or a containerd store. Thread-safe. */
public final class ImageArchives {
  private static final int MAX_JSON_BYTES = 4_000_000;
  private static final String OCI = "application/vnd.oci.image.";

  private final BlobStore store;
  private final long maxBytes;

  /**
   * The blobs of earlier archives by entry name. Engines derive a name from the content, but it is
   * not the blob's digest if the layer is compressed, or before engine 25.
   */
  private final Map<String, Blob> seen = new ConcurrentHashMap<>();

  public ImageArchives(BlobStore store) {
    this(store, ArchiveEntries.MAX_BYTES);
  }

  ImageArchives(BlobStore store, long maxBytes) {
    this.store = store;
    this.maxBytes = maxBytes;
  }

  /**
   * Stores the archive's one image. The caller holds {@link BlobStore#addLock}.
   *
   * @throws IOException with the reason; a refused archive leaves no file
   */
  public ImageContent read(InputStream archive) throws IOException {
    try (Spool spool = new Spool(store)) {
      Map<String, Blob> files = ArchiveEntries.unpack(archive, spool, this::stored, maxBytes);
      ImageContent content =
          content(
              config(files, spool),
              digest ->
                  files.values().stream().filter(blob -> blob.digest().equals(digest)).findAny(),
              spool,
              ImageArchives::incomplete);
      spool.keep(content.blobs());
      files.values().retainAll(content.layers());
      seen.putAll(files);
      seen.values().removeIf(blob -> !store.has(blob));
      return content;
    } catch (EOFException e) {
      throw new IOException("the archive is cut off: try again", e);
    } catch (MalformedJsonException e) {
      // The parser's message may quote the image's environment.
      throw new IOException("the archive has malformed JSON: build or pull the image again", e);
    }
  }

  private Optional<Blob> stored(String name, long size) throws IOException {
    Blob blob = seen.getOrDefault(name, new Blob(digestIn(name), size));
    return BlobStore.isDigest(blob.digest()) && store.verify(blob)
        ? Optional.of(blob)
        : Optional.empty();
  }

  /** The digest that the name {@code blobs/sha256/HEX} or {@code HEX.json} claims. */
  private static String digestIn(String name) {
    return Blob.DIGEST_PREFIX + name.replaceFirst("^blobs/sha256/|\\.json$", "");
  }

  /** Finds the config's layers by their digests, and writes the manifest. */
  static ImageContent content(
      Blob config,
      Function<String, Optional<Blob>> find,
      Spool spool,
      Function<String, IOException> missing)
      throws IOException {
    Object json = EngineJson.api().fromJson(json(config, spool), Map.class);
    if (!(soleField(soleField(json, "rootfs"), "diff_ids") instanceof List<?> digests)
        || digests.isEmpty()) {
      throw new IOException("it has no layers, so it cannot run");
    }
    if (digests.size() > ImageContent.MAX_LAYERS) {
      throw new IOException(ImageContent.TOO_MANY_LAYERS);
    }
    List<Blob> layers = new ArrayList<>();
    for (Object digest : digests) {
      layers.add(
          find.apply(String.valueOf(digest))
              .orElseThrow(() -> missing.apply("layer " + (layers.size() + 1))));
    }
    Blob manifest = spool.write(new ByteArrayInputStream(manifest(config, layers).getBytes(UTF_8)));
    return new ImageContent(manifest, config, layers, word(json, "os"), word(json, "architecture"));
  }

  /**
   * Unlike {@code index.json}, {@code manifest.json} lists no attestations and no other platforms.
   */
  private static Blob config(Map<String, Blob> files, Spool spool) throws IOException {
    Blob list =
        Optional.ofNullable(files.get("manifest.json"))
            .orElseThrow(() -> incomplete("manifest.json"));
    List<String> names =
        EngineJson.api().listFromJson(json(list, spool), Map.class).stream()
            .map(image -> String.valueOf(field(image, "Config")))
            .distinct()
            .toList();
    if (names.size() > 1) {
      throw new IOException(
          "the archive has " + names.size() + " images: build it for one platform");
    }
    Blob config = names.isEmpty() ? null : files.get(names.getFirst());
    if (config == null || !config.digest().equals(digestIn(names.getFirst()))) {
      throw incomplete("the config");
    }
    return config;
  }

  /**
   * containerd's store does not download a base image's layers that it has unpacked from a stored
   * image. Another pull changes nothing: only BuildKit fetches them.
   */
  private static IOException incomplete(String part) {
    return new IOException(
        "%s is missing or damaged in the engine's archive, as after the legacy builder with containerd's image store. Build with buildx: on the machine where you deploy, install the package docker-buildx (beside docker-ce: docker-buildx-plugin), and unset DOCKER_BUILDKIT"
            .formatted(part));
  }

  private static byte[] json(Blob blob, Spool spool) throws IOException {
    if (blob.size() > MAX_JSON_BYTES) {
      throw new IOException(
          "its config or manifest has more than 4 MB: shorten its labels and history");
    }
    return spool.read(blob);
  }

  static @Nullable Object field(@Nullable Object json, String name) {
    return json instanceof Map<?, ?> fields ? fields.get(name) : null;
  }

  /** Engines ignore the case of a key, and could read other layers than were checked here. */
  private static @Nullable Object soleField(@Nullable Object json, String name) throws IOException {
    if (json instanceof Map<?, ?> fields
        && fields.keySet().stream().filter(key -> name.equalsIgnoreCase(key.toString())).count()
            > 1) {
      throw new IOException("its config has " + name + " twice: build it again");
    }
    return field(json, name);
  }

  private static String word(Object config, String name) throws IOException {
    if (field(config, name) instanceof String word && word.matches("\\w{1,32}")) {
      return word;
    }
    throw new IOException("its config names no " + name + ": build it with a platform");
  }

  /**
   * Every version must write the same bytes, or adding an image again would not restore this file.
   */
  private static String manifest(Blob config, List<Blob> layers) {
    return "{\"schemaVersion\":2,\"mediaType\":\"%smanifest.v1+json\",\"config\":%s,\"layers\":[%s]}"
        .formatted(
            OCI,
            descriptor("config.v1+json", config),
            layers.stream()
                .map(layer -> descriptor("layer.v1.tar", layer))
                .collect(Collectors.joining(",")));
  }

  private static String descriptor(String type, Blob blob) {
    return "{\"mediaType\":\"%s\",\"digest\":\"%s\",\"size\":%s}"
        .formatted(OCI + type, blob.digest(), blob.size());
  }
}
