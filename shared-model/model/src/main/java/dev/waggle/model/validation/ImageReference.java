package dev.waggle.model.validation;

import dev.waggle.model.spec.service.TaskSpec;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses image references: {@code [domain[:port]/]path[:tag][@digest]}. */
public final class ImageReference {
  private static final String DOMAIN_PART = "(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])";
  private static final String DOMAIN =
      "(?:" + DOMAIN_PART + "(?:\\." + DOMAIN_PART + ")*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?";
  private static final String PATH_PART = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*+";
  private static final String PATH = PATH_PART + "(?:/" + PATH_PART + ")*+";
  private static final String TAG = "(?::[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,127})?";
  private static final String DIGEST =
      "(?:@[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,})?";
  private static final Pattern REFERENCE =
      Pattern.compile("(?:" + DOMAIN + "/)?" + PATH + TAG + DIGEST);
  private static final Pattern BARE_ID = Pattern.compile("[a-f0-9]{64}");
  private static final Pattern FULL_ID = Pattern.compile("(?:sha256:)?[a-f0-9]{64}");
  private static final Pattern ID = Pattern.compile("(?:sha256:)?([a-f0-9]{12})[a-f0-9]{0,52}");
  private static final int MAX_LENGTH = 1024;
  private static final String HUB = "docker.io";

  private ImageReference() {}

  /** Whether an engine would accept {@code text} as the name of an image. */
  public static boolean isWellFormed(String text) {
    return text.length() <= MAX_LENGTH
        && !BARE_ID.matcher(text).matches()
        && REFERENCE.matcher(text).matches()
        && isLowerCasePath(text);
  }

  /** Whether {@code text} is an image's id in its full length. */
  public static boolean isFullId(String text) {
    return FULL_ID.matcher(text).matches();
  }

  private static boolean isLowerCasePath(String text) {
    int slash = text.indexOf('/');
    return slash < 0
        || isDomain(text.substring(0, slash))
        || REFERENCE.matcher(HUB + "/" + text).matches();
  }

  private static boolean isDomain(String first) {
    return first.indexOf('.') >= 0
        || first.indexOf(':') >= 0
        || first.equals("localhost")
        || !first.equals(first.toLowerCase(Locale.ROOT));
  }

  /**
   * The repository as Docker resolves it, such as {@code docker.io/library/nginx}. Empty for what
   * is malformed, and for an image's id, which may mean any image that a node has.
   */
  public static Optional<String> repository(String text) {
    if (!isWellFormed(text)) {
      return Optional.empty();
    }
    String named = withoutDigest(text);
    String name = hasTag(named) ? named.substring(0, named.lastIndexOf(':')) : named;
    int slash = name.indexOf('/');
    boolean hasDomain = slash > 0 && isDomain(name.substring(0, slash));
    String domain = hasDomain ? name.substring(0, slash) : HUB;
    String path = hasDomain ? name.substring(slash + 1) : name;
    if (domain.equals(HUB) || domain.equals("index." + HUB)) {
      return Optional.of(HUB + (path.contains("/") ? "/" : "/library/") + path)
          .filter(repository -> !repository.equals(HUB + "/library/sha256"));
    }
    return Optional.of(domain + "/" + path);
  }

  /** The form that the docker CLI sends: without Docker Hub's prefix, with a tag or digest. */
  public static String familiar(String text) {
    String version =
        tag(text).map(tag -> ":" + tag).orElse("") + text.substring(withoutDigest(text).length());
    return repository(text)
        .map(name -> name.replaceFirst("^docker\\.io/(library/(?!.*/))?", "") + version)
        .orElse(text);
  }

  /** The tag; {@code latest} if there is neither a tag nor a digest. */
  public static Optional<String> tag(String text) {
    String named = withoutDigest(text);
    if (hasTag(named)) {
      return Optional.of(named.substring(named.lastIndexOf(':') + 1));
    }
    return hasDigest(text) ? Optional.empty() : Optional.of("latest");
  }

  /** Whether it means whatever has the tag {@code latest}. */
  public static boolean isLatest(String text) {
    return !hasDigest(text) && tag(text).equals(Optional.of("latest"));
  }

  /** Returns one key for all spellings of a name or id. A tag next to a digest is ignored. */
  public static String key(String text) {
    Matcher id = ID.matcher(text);
    if (id.matches()) {
      return id.group(1);
    }
    String version =
        hasDigest(text) ? text.substring(text.indexOf('@')) : ":" + tag(text).orElseThrow();
    return repository(text).map(repository -> repository + version).orElse(text);
  }

  public static boolean hasDigest(String text) {
    return text.indexOf('@') >= 0;
  }

  public static String withoutDigest(String text) {
    return hasDigest(text) ? text.substring(0, text.indexOf('@')) : text;
  }

  private static boolean hasTag(String named) {
    return named.lastIndexOf(':') > named.lastIndexOf('/');
  }

  public static boolean haveSameRepository(TaskSpec one, TaskSpec other) {
    return one.containerOrEmpty()
        .image()
        .flatMap(ImageReference::repository)
        .equals(other.containerOrEmpty().image().flatMap(ImageReference::repository));
  }
}
