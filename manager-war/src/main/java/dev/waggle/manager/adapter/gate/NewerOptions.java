package dev.waggle.manager.adapter.gate;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a client can ask for that an older engine would pass over without a word, and then do
 * something else: mount a whole volume, say, or remove all platforms of an image. Options whose
 * loss does no such harm pass, since programs send them to any engine.
 */
final class NewerOptions {
  /**
   * @param name of a query parameter; or the path to a field of the body, where {@code *} is every
   *     element
   */
  private record Option(Pattern calls, String name, String since) {
    Option(String calls, String name, String since) {
      this(Pattern.compile(calls), name, since);
    }

    boolean concerns(EngineRequest request) {
      return calls.matcher(request.call()).matches() && request.lacks(since);
    }
  }

  private static final String CREATE = "POST /containers/create";
  private static final String CONNECT = "POST /networks/.+/connect";
  private static final String SYSCTLS = "DriverOpts/com.docker.network.endpoint.sysctls";

  private static final List<Option> PARAMETERS =
      List.of(
          new Option("POST /images/.+/push", "platform", "1.46"),
          new Option("GET /images/(.+/)?(get|history)|POST /images/load", "platform", "1.48"),
          new Option("POST /build/prune", "max-used-space", "1.48"),
          new Option("POST /build/prune", "min-free-space", "1.48"),
          new Option("GET /images/.+/json", "platform", "1.49"),
          new Option("DELETE /images/.+", "platforms", "1.50"));

  private static final Option SEVERAL_PLATFORMS =
      new Option("GET /images/(.+/)?get|POST /images/load", "platform", "1.52");

  private static final List<Option> FIELDS =
      List.of(
          new Option(CREATE, "HostConfig/Mounts/*/BindOptions/ReadOnlyForceRecursive", "1.44"),
          new Option(CREATE, "HostConfig/Mounts/*/VolumeOptions/Subpath", "1.45"),
          new Option(CREATE, "HostConfig/Mounts/*/TmpfsOptions/Options", "1.46"),
          new Option(CREATE, "NetworkingConfig/EndpointsConfig/*/" + SYSCTLS, "1.46"),
          new Option(CONNECT, "EndpointConfig/" + SYSCTLS, "1.46"),
          new Option(CREATE, "HostConfig/Umask", "1.56"));

  /** What clients send for an option that the user did not give. */
  private static final Set<Object> UNSET = Set.of("", "0", 0, false, List.of(), Map.of());

  private NewerOptions() {}

  /** The refusal of a request for what its query asks. */
  static Optional<DockerAnswer> refuseQuery(EngineRequest request) {
    try {
      for (Option option : PARAMETERS) {
        if (option.concerns(request) && !UNSET.containsAll(request.values(option.name()))) {
          throw refusal(request, option.name(), option.since());
        }
      }
      if (SEVERAL_PLATFORMS.concerns(request)
          && request.values(SEVERAL_PLATFORMS.name()).size() > 1) {
        throw refusal(request, "more than one platform", SEVERAL_PLATFORMS.since());
      }
      return Optional.empty();
    } catch (Onward.Stop stop) {
      return Optional.of(stop.answer());
    }
  }

  static boolean concernBody(EngineRequest request) {
    return FIELDS.stream().anyMatch(option -> option.concerns(request));
  }

  /**
   * @throws Onward.Stop if the body sets a field that the engine does not know
   */
  static void checkBody(EngineRequest request, Object body) {
    for (Option option : FIELDS) {
      if (option.concerns(request) && isSet(body, List.of(option.name().split("/")))) {
        throw refusal(request, option.name().replace("/*", "").replace('/', '.'), option.since());
      }
    }
  }

  private static boolean isSet(@Nullable Object at, List<String> path) {
    if (at == null || path.isEmpty()) {
      return at != null && !UNSET.contains(at);
    }
    List<String> rest = path.subList(1, path.size());
    if (!path.get(0).equals("*")) {
      return isSet(Tree.object(at).get(path.get(0)), rest);
    }
    Collection<?> elements = at instanceof Map<?, ?> map ? map.values() : Tree.list(at);
    return elements.stream().anyMatch(element -> isSet(element, rest));
  }

  static Onward.Stop refusal(EngineRequest request, String what, String since) {
    return new Onward.Stop(
        400,
        "%s requires API version %s, but this host's engine has %s: leave it out, or upgrade the engine"
            .formatted(what, since, request.dialect().highest()));
  }
}
