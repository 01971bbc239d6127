package dev.waggle.model.site;

import dev.waggle.model.meta.Spelling;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The labels of a service that are meant for Traefik, misspelt ones included. */
public record TraefikLabels(SortedMap<String, String> labels) {
  /** The recipe's entry point on port 443, and its default. */
  static final String SECURE = "websecure";

  /** The recipe's entry points, on the ports 80 and 443. */
  public static final List<String> ENTRY_POINTS = List.of("web", SECURE);

  /** The recipe's transport for a container whose certificate no CA has signed. */
  public static final String ANY_CERTIFICATE = "any-certificate@http";

  private static final String ROOT = "traefik";
  private static final int MAX_EDITS = 2;
  private static final Pattern RULE = Pattern.compile("traefik\\.http\\.routers\\.([^.]+)\\.rule");
  private static final Pattern OTHER_PROTOCOL = Pattern.compile("traefik\\.(tcp|udp)\\..*");

  /** Traefik ignores the case of keys, so they are in lower case here. */
  public static TraefikLabels of(ServiceSpec spec) {
    SortedMap<String, String> labels = new TreeMap<>();
    spec.labelsOrEmpty()
        .forEach((key, value) -> {
          String lower = key.toLowerCase(Locale.ROOT);
          if (isForTraefik(lower)) {
            labels.put(lower, value);
          }
        });
    return new TraefikLabels(Collections.unmodifiableSortedMap(labels));
  }

  static boolean isForTraefik(String key) {
    int dot = key.indexOf('.');
    return Math.abs(dot - ROOT.length()) <= MAX_EDITS
        && Spelling.distance(key.substring(0, dot), ROOT) <= MAX_EDITS;
  }

  /** The key of a label's position among the places of a loaded stack. */
  public static String place(String service, String label) {
    return service + " " + label.toLowerCase(Locale.ROOT);
  }

  public static String ruleKey(String router) {
    return "traefik.http.routers." + router + ".rule";
  }

  /** Named after the host, so that Traefik balances between the services that share it. */
  public static String declaredService(String host) {
    return "waggle_" + host.replace('.', '_').replace('*', '-');
  }

  /** The name that {@code x-waggle-site} gives a router. Services differ in name, so these do. */
  public static String declaredRouter(String service, int number) {
    return "waggle-" + service.toLowerCase(Locale.ROOT) + "-" + number;
  }

  public boolean isEnabled() {
    return labels.getOrDefault("traefik.enable", "true").equalsIgnoreCase("true");
  }

  /** Returns the rule of each HTTP router, by the router's name. */
  public SortedMap<String, String> rules() {
    SortedMap<String, String> rules = new TreeMap<>();
    labels.forEach((key, value) -> {
      Matcher rule = RULE.matcher(key);
      if (rule.matches()) {
        rules.put(rule.group(1), value);
      }
    });
    return rules;
  }

  /** Returns the labels whose value is a {@code Host} rule, but whose key is no router's rule. */
  public SortedMap<String, String> strayRules() {
    SortedMap<String, String> stray = new TreeMap<>(labels);
    stray.keySet().removeIf(RULE.asMatchPredicate().or(OTHER_PROTOCOL.asMatchPredicate()));
    stray.values().removeIf(value -> new Rule(value).hosts().isEmpty());
    return stray;
  }

  public Optional<String> ofRouter(String router, String option) {
    return Optional.ofNullable(labels.get("traefik.http.routers." + router + "." + option));
  }

  public List<String> entryPoints(String router) {
    return List.of(ofRouter(router, "entrypoints").orElse(SECURE).strip().split("\\s*,\\s*"));
  }

  /** Returns the Traefik service that a router names, or else the first that is defined. */
  public String service(String router) {
    String prefix = "traefik.http.services.";
    return ofRouter(router, "service")
        .or(() ->
            labels.tailMap(prefix).keySet().stream()
                .findFirst()
                .filter(key -> key.startsWith(prefix))
                .map(key -> key.split("\\.", -1)[3]))
        .orElse("")
        .toLowerCase(Locale.ROOT);
  }

  /** Returns the port of the tasks that a router leads to. */
  public Optional<String> port(String router) {
    return ofBalancer(router, "server.port");
  }

  public Optional<String> ofBalancer(String router, String option) {
    String service = ofRouter(router, "service").orElse("").toLowerCase(Locale.ROOT);
    String prefix = "traefik.http.services." + (service.isEmpty() ? "" : service + ".");
    return labels.keySet().stream()
        .filter(key -> key.startsWith(prefix) && key.endsWith(".loadbalancer." + option))
        .findFirst()
        .map(labels::get);
  }
}
