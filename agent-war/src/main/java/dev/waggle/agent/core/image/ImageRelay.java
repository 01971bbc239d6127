package dev.waggle.agent.core.image;

import dev.waggle.model.image.StoredImageName;
import java.util.Optional;

/** A registry on this node's loopback that serves one stored image from the managers. */
public interface ImageRelay extends AutoCloseable {
  /** The repository of every relay. It marks the names that a crash leaves in the engine. */
  String REPOSITORY = "waggle.invalid";

  /** Ends {@link #awaitName} if no manager holds the image. */
  final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Lost() {
      super("the image is lost, and this node has no copy: build and deploy again");
    }
  }

  /** Opens a relay without blocking. */
  @FunctionalInterface
  interface Opener {
    ImageRelay open(StoredImageName image);
  }

  /** Whether an engine's image got this name by a pull from a relay. */
  static boolean isRelayed(String name) {
    return name.startsWith("127.0.0.1:") && name.contains("/" + REPOSITORY + "@");
  }

  /** Waits until a manager has sent the manifest, and returns the name to pull. */
  String awaitName() throws InterruptedException;

  /** The value of {@code X-Registry-Auth} for the pull. */
  String registryAuth();

  /** Why the pull waits. Any thread may ask, also after the relay is closed. */
  Optional<String> trouble();

  @Override
  void close();
}
