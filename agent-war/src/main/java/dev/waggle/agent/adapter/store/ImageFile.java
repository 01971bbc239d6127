package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.image.ImageNotes;
import dev.waggle.json.ChecksummedJson;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Map;

/**
 * {@code <data>/agent/images.json}: the images that this node has pulled. Errors are only logged:
 * an unrecorded image is just never cleaned up. Confined to one thread.
 */
public final class ImageFile {
  private static final Logger LOG = System.getLogger(ImageFile.class.getName());
  private static final String NAME = "images.json";

  private final Path directory;
  private boolean failing;

  record KeptImages(int format, ImageNotes notes) {}

  public ImageFile(Path data) {
    directory = data.resolve(AgentDirectory.NAME);
  }

  public ImageNotes read() {
    return LocalTaskStore.read(directory.resolve(NAME), KeptImages.class)
        .map(KeptImages::notes)
        .orElse(ImageNotes.NONE);
  }

  public void write(ImageNotes notes) {
    try {
      if (notes.equals(ImageNotes.NONE)) {
        DurableFiles.delete(directory.resolve(NAME));
      } else {
        WholeFile.replaceDurably(
            directory,
            Map.of(NAME, ChecksummedJson.toBytes(new KeptImages(LocalTaskStore.FORMAT, notes))));
      }
      failing = false;
    } catch (IOException e) {
      LOG.log(
          failing ? Level.DEBUG : Level.WARNING,
          "cannot save the list of pulled images: {0}",
          e.toString());
      failing = true;
    }
  }
}
