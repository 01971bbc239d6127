package dev.waggle.model.site;

import static dev.waggle.model.site.TraefikLabels.SECURE;

import dev.waggle.model.meta.Printable;
import dev.waggle.model.policy.SiteLabels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A name that a service's {@code Host} rule publishes. It is derived from the labels, never stored.
 *
 * @param path what is requested, perhaps with a query
 * @param router empty if the rule's key is misspelt
 * @param checked false if the user has opted out
 */
public record Site(
    String service, boolean secure, String host, String path, String router, boolean checked) {
  /** The key of a service in a Compose file. */
  public static final String KEY = "x-waggle-site";

  /** The network on which the proxy reaches sites. */
  public static final String NETWORK = "web";

  public static final int MAX_PER_SERVICE = 100;

  /** Returns one site for each name and path of the service's routers. */
  public static List<Site> of(ServiceSpec spec) {
    return of(spec, _ -> false);
  }

  /**
   * @param lacksEntryPoint whether the proxy has none of a router's entry points. Such a router was
   *     meant for HTTPS
   */
  public static List<Site> of(ServiceSpec spec, Predicate<String> lacksEntryPoint) {
    TraefikLabels labels = TraefikLabels.of(spec);
    if (labels.labels().isEmpty() || !labels.isEnabled() || spec.isJob()) {
      return List.of();
    }
    Stream<Site> routed =
        labels.rules().entrySet().stream()
            .flatMap(rule ->
                of(
                    spec,
                    rule.getKey(),
                    lacksEntryPoint.test(rule.getKey())
                        ? List.of(SECURE)
                        : labels.entryPoints(rule.getKey()),
                    rule.getValue()));
    Stream<Site> meant =
        labels.strayRules().values().stream().flatMap(rule -> of(spec, "", List.of(SECURE), rule));
    List<Site> all = Stream.concat(routed, meant).distinct().limit(MAX_PER_SERVICE).toList();
    Map<String, Site> byAddress = new TreeMap<>();
    // A router on port 80 beside one on 443 only redirects.
    all.forEach(site ->
        byAddress.merge(site.host + site.path, site, (one, other) -> one.secure ? one : other));
    return List.copyOf(byAddress.values());
  }

  private static Stream<Site> of(
      ServiceSpec spec, String router, List<String> entryPoints, String text) {
    if (Collections.disjoint(entryPoints, TraefikLabels.ENTRY_POINTS)) {
      return Stream.empty();
    }
    boolean secure = entryPoints.contains(SECURE);
    Rule rule = new Rule(text);
    SiteLabels settings = SiteLabels.of(spec);
    return rule.hosts().stream()
        .flatMap(host ->
            settings
                .path(host)
                .filter(path -> rule.matches(host, withoutQuery(path)))
                .or(() -> rule.path(host))
                .map(path ->
                    new Site(spec.nameOrEmpty(), secure, host, path, router, !settings.isOff(host)))
                .stream());
  }

  private static String withoutQuery(String path) {
    return path.split("\\?", 2)[0];
  }

  /**
   * Returns the address for people, which viewers and the metrics get. A query or a long part of
   * the path may be a token, as in a webhook's address, so it ends before them.
   */
  public String url() {
    String shown = withoutQuery(path).replaceFirst("[^/]{16}.*", Printable.ELLIPSIS);
    return (secure ? "https://" : "http://") + host + (shown.equals("/") ? "" : shown);
  }

  /** Whether it comes from {@code x-waggle-site}, and not from Traefik's own labels. */
  public boolean isDeclared() {
    return router.replaceFirst("\\d+$", "0").equals(TraefikLabels.declaredRouter(service, 0));
  }
}
