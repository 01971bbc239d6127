package dev.waggle.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.json.EngineJson;
import dev.waggle.model.image.StoredImageName;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The tags of one command's builds in the building engine. Each build has a tag of its own until it
 * is stored, so concurrent deploys cannot swap images. Errors are ignored: a missing tag costs a
 * pull, and the next build removes a leftover tag.
 */
final class BuildTags {
  private static final String PREFIX = "waggle-build.invalid/";
  private static final Pattern TEMPORARY =
      Pattern.compile(Pattern.quote(PREFIX) + ".*:(\\d{1,12})-\\w+");
  private static final Duration ABANDONED = Duration.ofDays(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The one before the newest build probably still runs, or is what a rollback needs. */
  private static final int OLDER_BUILDS = 1;

  private record EngineImage(long created, List<String> repoTags) {}

  private final Connection connection;
  private final Set<String> temporary = new HashSet<>();
  private final List<StoredImageName> stored = new ArrayList<>();

  BuildTags(Connection connection) {
    this.connection = connection;
  }

  String next(String repository) {
    String tag =
        "%s%s:%s-%x"
            .formatted(
                PREFIX,
                repository,
                Instant.now().getEpochSecond(),
                ThreadLocalRandom.current().nextLong());
    temporary.add(tag);
    return tag;
  }

  /** With the stored name this node need not pull, and the legacy builder keeps its cache. */
  void keep(String tag, StoredImageName name) {
    stored.add(name);
    send(
        "POST",
        tag + "/tag?repo=" + StoredImageName.PREFIX + name.repository() + "&tag=" + name.hash());
  }

  /** Removes temporary tags and older builds. The engine refuses those that a container uses. */
  void clean() {
    if (temporary.isEmpty()) {
      return;
    }
    List<String> tags = newestFirst();
    Stream<String> older =
        stored.stream()
            .flatMap(newest ->
                tags.stream()
                    .filter(tag ->
                        StoredImageName.parse(tag)
                            .filter(name ->
                                KeptBuild.withoutDigest(name.repository())
                                        .equals(KeptBuild.withoutDigest(newest.repository()))
                                    && !stored.contains(name))
                            .isPresent())
                    .skip(OLDER_BUILDS));
    older.forEach(tag -> send("DELETE", tag));
    for (String tag : tags) {
      if (temporary.contains(tag)) {
        send("DELETE", tag + "?noprune=1"); // if it was not stored, the next try needs the cache
      } else if (isAbandoned(tag)) {
        send("DELETE", tag);
      }
    }
  }

  private List<String> newestFirst() {
    // A star matches no slash, and the names of a key's images have two more.
    String filter =
        "{\"reference\":[\"%1$s*\",\"%2$s*\",\"%2$s*/*/*\"]}"
            .formatted(PREFIX, StoredImageName.PREFIX);
    return connection
        .tryGet("/images/json?filters=" + URLEncoder.encode(filter, UTF_8), TIMEOUT)
        .stream()
        .flatMap(json -> EngineJson.api().listFromJson(json, EngineImage.class).stream())
        .sorted(Comparator.comparingLong(EngineImage::created).reversed())
        .flatMap(image -> image.repoTags().stream())
        .toList();
  }

  private static boolean isAbandoned(String tag) {
    Matcher parts = TEMPORARY.matcher(tag);
    return parts.matches()
        && Instant.ofEpochSecond(Long.parseLong(parts.group(1)))
            .plus(ABANDONED)
            .isBefore(Instant.now());
  }

  private void send(String method, String path) {
    try {
      connection.send(method, "/images/" + path, "", TIMEOUT);
    } catch (IOException _) {
      // Harmless, as the class comment says.
    }
  }
}
