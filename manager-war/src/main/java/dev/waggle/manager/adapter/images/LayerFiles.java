package dev.waggle.manager.adapter.images;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.stack.FileDigests;
import dev.waggle.model.stack.ProjectPaths;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Lists files in the layers of a {@link BlobStore}. Thread-safe. */
public record LayerFiles(BlobStore store) implements ImageFiles {
  /** A deploy waits for the result, and holds it in memory. */
  private static final long MAX_LAYER_BYTES = 2L << 30;

  private static final int MAX_FILES = 50_000;
  private static final int MAX_PATH = 300;
  private static final int MAX_EXTRA_HEADERS = 100;
  private static final String WHITEOUT = "/.wh.";

  @Override
  public List<String> volumes(ImageContent image) {
    try (InputStream in = store.open(image.config(), 0)) {
      Object config = ImageArchives.field(EngineJson.api().fromJson(in, Map.class), "config");
      return ImageArchives.field(config, "Volumes") instanceof Map<?, ?> volumes
          ? volumes.keySet().stream().map(String::valueOf).toList()
          : List.of();
    } catch (IOException | MalformedJsonException _) {
      return List.of();
    }
  }

  @Override
  public Map<String, String> digests(List<Blob> layers, List<String> directories) {
    NavigableMap<String, String> files = new TreeMap<>();
    for (Blob layer : layers.stream().filter(one -> one.size() <= MAX_LAYER_BYTES).toList()) {
      try (InputStream in = Files.newInputStream(store.file(layer))) {
        add(new BufferedInputStream(in, BlobStore.BUFFER_BYTES), directories, files);
      } catch (IOException _) {
        // A new leader may still be fetching the layer. That must not hold up a deploy.
      }
    }
    return files;
  }

  private static void add(
      InputStream layer, List<String> directories, NavigableMap<String, String> files)
      throws IOException {
    int header = ArchiveEntries.MAX_HEADER_BYTES;
    var raw = new ArchiveEntries.Limited(layer, header, "a header of the layer is damaged");
    TarArchiveInputStream tar = new TarArchiveInputStream(raw, "UTF-8");
    for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
      raw.remaining = entry.getSize() + header;
      String path = ProjectPaths.resolve("/", entry.getName());
      // A key may have written the layer. Holes can have any size, and global headers add up.
      if (entry.isSparse() || entry.getExtraPaxHeaders().size() > MAX_EXTRA_HEADERS) {
        return;
      }
      if (path.contains(WHITEOUT)) {
        String removed = path.replace(WHITEOUT, "/");
        files.remove(removed);
        files.subMap(removed + "/", removed + "/" + Character.MAX_VALUE).clear();
      } else if (entry.getSize() > 0
          && files.size() < MAX_FILES
          && path.length() <= MAX_PATH
          && directories.stream().anyMatch(directory -> ProjectPaths.contains(directory, path))) {
        files.put(path, FileDigests.of(tar));
      }
    }
  }
}
