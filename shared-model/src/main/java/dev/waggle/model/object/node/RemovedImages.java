package dev.waggle.model.object.node;

/**
 * All that a node's clean-up has removed. A total may be reported any number of times.
 *
 * @param bytes the images' sizes, so a shared layer counts for each
 */
public record RemovedImages(long count, long bytes) {
  public static final RemovedImages NONE = new RemovedImages(0, 0);

  public RemovedImages plusOne(long size) {
    return new RemovedImages(count + 1, bytes + size);
  }

  /** What was added to that total. A node that has lost its file counts from 0 again. */
  public RemovedImages since(RemovedImages before) {
    return count > before.count && bytes >= before.bytes
        ? new RemovedImages(count - before.count, bytes - before.bytes)
        : this;
  }
}
