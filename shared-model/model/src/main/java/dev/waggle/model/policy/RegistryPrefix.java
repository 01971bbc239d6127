package dev.waggle.model.policy;

import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The canonical {@code HOST[/PATH]} prefix of the images that a registry secret is for. */
public final class RegistryPrefix {
  public static final String HUB = "docker.io";
  private static final Set<String> HUB_ALIASES =
      Set.of("index." + HUB, "registry-1." + HUB, "registry.hub.docker.com", "hub.docker.com");

  /** The URL form that {@code docker login} accepts and writes into its config file. */
  private static final Pattern URL = Pattern.compile("https?://(?:([^/]+)/v[12]/?|(.*))");

  private RegistryPrefix() {}

  static String parse(String value) {
    Matcher url = URL.matcher(value);
    String prefix =
        canonical((url.matches() ? url.replaceFirst("$1$2") : value).replaceFirst("/$", ""));
    BadValue.unless(
        covering(prefix + "/image").contains(prefix),
        "write HOST[:PORT][/PATH] as the images' names begin, without a tag or a wildcard; Docker Hub is "
            + HUB);
    return prefix;
  }

  /** Returns the prefixes that match the image, longest first. */
  public static List<String> covering(String image) {
    String name = ImageReference.repository(image).map(RegistryPrefix::canonical).orElse("");
    List<String> prefixes = new ArrayList<>();
    for (int end = name.length(); end > 0; end = name.lastIndexOf('/', end - 1)) {
      prefixes.add(name.substring(0, end));
    }
    return prefixes;
  }

  /** Returns the host of the image's registry; "" for an image's id. */
  public static String hostOf(String image) {
    return host(canonical(ImageReference.repository(image).orElse("")));
  }

  /** Returns the host in a login's server address, which may be a URL. */
  public static String hostOfServer(String address) {
    return host(canonical(address.replaceFirst("^https?://", "")));
  }

  /** Returns the server address under which Docker knows the logins of that host. */
  public static String serverOf(String host) {
    return host.equals(HUB) ? "https://index." + HUB + "/v1/" : host;
  }

  private static String canonical(String name) {
    String host = host(name);
    String lower = host.toLowerCase(Locale.ROOT);
    return (HUB_ALIASES.contains(lower) ? HUB : lower) + name.substring(host.length());
  }

  static String host(String name) {
    return name.split("/", 2)[0];
  }
}
