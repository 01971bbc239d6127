package dev.waggle.manager.adapter.gate.images;

import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageAdded;
import dev.waggle.model.image.UploadTerms;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** An empty store, of which a test overrides what it needs. */
interface NoImages extends Images {
  @Override
  default OptionalLong freeBytes() {
    return OptionalLong.empty();
  }

  @Override
  default ImageAdded add(String source, String repository, String actor, Progress progress) {
    throw new Refusal(404, "No such image");
  }

  @Override
  default UploadTerms terms(Optional<String> stack, boolean withLayers) {
    return new UploadTerms("linux/amd64", stack, List.of());
  }

  @Override
  default ImageAdded upload(Upload upload, InputStream body, Progress progress) {
    throw new Refusal(500, "no room");
  }

  @Override
  default Optional<Blob> readable(NodeId reader, String hash, String part) {
    return Optional.empty();
  }

  @Override
  default InputStream open(Blob blob, long offset) {
    return InputStream.nullInputStream();
  }

  @Override
  default void check(Blob blob) {}

  @Override
  default boolean isLost(Blob manifest) {
    return false;
  }

  @Override
  default CopyStatus copyStatus(String name) {
    return new CopyStatus(0, 0, "");
  }
}
