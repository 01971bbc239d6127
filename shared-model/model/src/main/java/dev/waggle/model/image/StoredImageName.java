package dev.waggle.model.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.meta.Sha256;
import dev.waggle.model.validation.ImageReference;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a stored image: {@code waggle.invalid/REPOSITORY:HASH}. The domain never resolves.
 *
 * @param hash the first 32 hex digits of the config's digest
 */
public record StoredImageName(String repository, String hash) {
  public static final String PREFIX = "waggle.invalid/";

  private static final int HASH_LENGTH = 32;

  /** The whole name must fit the 200 characters of an id in the history. */
  private static final int MAX_REPOSITORY = 128;

  private static final Pattern NAME =
      Pattern.compile(Pattern.quote(PREFIX) + "([^:@]{1," + MAX_REPOSITORY + "}):([0-9a-f]{32})");

  /** Names the image whose config has the digest {@code sha256:HEX}. */
  public static StoredImageName of(String repository, String configDigest) {
    int start = configDigest.indexOf(':') + 1;
    return new StoredImageName(repository, configDigest.substring(start, start + HASH_LENGTH));
  }

  public static Optional<StoredImageName> parse(String image) {
    Matcher name = NAME.matcher(image);
    return name.matches() && ImageReference.isWellFormed(image)
        ? Optional.of(new StoredImageName(name.group(1), name.group(2)))
        : Optional.empty();
  }

  /** Whether no registry can have the image. The name may still be malformed or unknown. */
  public static boolean isReserved(String image) {
    return image.startsWith(PREFIX);
  }

  /** Returns the start of the repositories that a stack's key uploads. No build has a slash. */
  public static String namespace(String stack) {
    boolean fits = stack.matches("[a-z0-9]+([_-][a-z0-9]+)*") && stack.length() <= HASH_LENGTH;
    // A stack's name has no dot.
    return "keys/"
        + (fits ? stack : "id." + Sha256.hex(stack.getBytes(UTF_8)).substring(0, HASH_LENGTH))
        + "/";
  }

  /** The repository as the build has named it, whether or not a key has uploaded it. */
  public String builtAs() {
    return repository.replaceFirst("^keys/[^/]+/", "");
  }

  /** The {@link #namespace} that it is in; empty text if there is none. */
  public String keyPrefix() {
    return repository.substring(0, repository.length() - builtAs().length());
  }

  public static boolean isRepository(String text) {
    return parse(PREFIX + text + ":" + "0".repeat(HASH_LENGTH)).isPresent();
  }

  @Override
  public String toString() {
    return PREFIX + repository + ":" + hash;
  }
}
