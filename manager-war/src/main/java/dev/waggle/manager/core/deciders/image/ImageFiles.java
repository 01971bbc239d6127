package dev.waggle.manager.core.deciders.image;

import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import java.util.List;
import java.util.Map;

/** Reads this manager's copies of stored images, and leaves out what it lacks. May take seconds. */
public interface ImageFiles {
  /** The image's {@code VOLUME}s. */
  List<String> volumes(ImageContent image);

  /** The digests of the files that the layers put into the directories, by absolute path. */
  Map<String, String> digests(List<Blob> layers, List<String> directories);
}
