package dev.waggle.model.object.node;

/**
 * The running total of images that a node's clean-up removed. Reporting it is idempotent.
 *
 * @param bytes the images' sizes, so a shared layer counts for each
 */
public record RemovedImages(long count, long bytes) {
  public static final RemovedImages NONE = new RemovedImages(0, 0);

  public RemovedImages plusOne(long size) {
    return new RemovedImages(count + 1, bytes + size);
  }

  /** Returns the increase since {@code before}. A node that lost its file restarts from 0. */
  public RemovedImages since(RemovedImages before) {
    return count > before.count && bytes >= before.bytes
        ? new RemovedImages(count - before.count, bytes - before.bytes)
        : this;
  }
}
