package dev.waggle.model.image;

/** A file of a stored image, with its digest as {@code sha256:HEX} and its size in bytes. */
public record Blob(String digest, long size) {
  public static final String DIGEST_PREFIX = "sha256:";
}
