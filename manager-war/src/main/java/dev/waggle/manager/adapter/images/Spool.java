package dev.waggle.manager.adapter.images;

import dev.waggle.model.image.Blob;
import dev.waggle.model.meta.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The files of one archive, until it is known which of them the image needs. */
final class Spool implements AutoCloseable {
  private final BlobStore store;
  private final List<Path> files = new ArrayList<>();
  private final Map<Blob, Path> complete = new HashMap<>();

  Spool(BlobStore store) {
    this.store = store;
  }

  Blob write(InputStream in) throws IOException {
    Path file = store.newSpoolFile();
    files.add(file);
    MessageDigest hash = Sha256.newDigest();
    store.append(file, in, hash);
    Blob blob = new Blob(BlobStore.digest(hash), Files.size(file));
    complete.put(blob, file);
    return blob;
  }

  /** Reads a small blob from the spool, or else from the store. */
  byte[] read(Blob blob) throws IOException {
    return Files.readAllBytes(complete.getOrDefault(blob, store.file(blob)));
  }

  /** Moves those of the blobs into the store that it lacks. */
  void keep(List<Blob> blobs) throws IOException {
    for (Blob blob : blobs) {
      Path file = complete.get(blob);
      if (file != null && !store.verify(blob)) {
        store.keep(file, blob);
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (Path file : files) {
      store.deleteSpoolFile(file);
    }
  }
}
