package dev.waggle.manager.adapter.gate.images;

import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageAdded;
import dev.waggle.model.image.UploadTerms;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.OptionalLong;

/** This manager's stored images, as the gate needs them. Thread-safe. */
public interface Images {

  /**
   * How far a manager is with its copy of an image.
   *
   * @param received the bytes hashed for all images, which also grow while this one waits its turn
   * @param error why the last attempt failed, or ""
   */
  record CopyStatus(long bytes, long received, String error) {}

  /**
   * Stores an image of this node's engine, and blocks until a majority of the managers has it.
   *
   * @param repository "" for that of the source
   * @throws Refusal with the reason
   */
  ImageAdded add(String source, String repository, String actor, Progress progress)
      throws InterruptedException;

  /**
   * An image that a client sends.
   *
   * @param config the digest of the config
   * @param size the bytes of the files that are sent, unpacked
   * @param stack that of the sender's key; empty for an operator
   */
  record Upload(
      String repository, String config, long size, Optional<String> stack, String actor) {}

  /** What an operator, or a key of that stack, must know before an upload. */
  UploadTerms terms(Optional<String> stack, boolean withLayers);

  /** Like {@link #add}, for the files in the body. A key's image goes to its stack's namespace. */
  ImageAdded upload(Upload upload, InputStream body, Progress progress) throws InterruptedException;

  /** The free space beside the Raft log; empty if this node has no log. */
  OptionalLong freeBytes();

  /** The blob, if it exists and the node may read it. Does not block. */
  Optional<Blob> readable(NodeId node, String hash, String part);

  /** Opens this manager's copy. Reading a damaged one from its start fails before its end. */
  InputStream open(Blob blob, long offset) throws IOException;

  /** Asks for a check of the files, because one could not be read. Does not block. */
  void check(Blob blob);

  /** Whether this is the manifest of an image without a holder, not even an unreachable one. */
  boolean isLost(Blob manifest);

  /** Does not block. */
  CopyStatus copyStatus(String name);
}
