package dev.waggle.model.image;

import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.stream.Stream;

/** The OCI manifest of an image, its config, and its uncompressed layers from the base up. */
public record ImageContent(
    Blob manifest, Blob config, List<Blob> layers, String os, String architecture) {
  /** No engine runs more. */
  public static final int MAX_LAYERS = 128;

  public static final String TOO_MANY_LAYERS =
      "the image has more than " + MAX_LAYERS + " layers: build it in fewer steps";

  public ImageContent {
    layers = Copies.of(layers);
  }

  /** Each file once, the manifest last. */
  public List<Blob> blobs() {
    return Stream.concat(layers.stream(), Stream.of(config, manifest)).distinct().toList();
  }

  public long size() {
    return blobs().stream().mapToLong(Blob::size).sum();
  }

  public String platform() {
    return os + "/" + architecture;
  }
}
