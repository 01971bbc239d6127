package dev.waggle.manager.core.rules.site;

import dev.waggle.model.site.Rule;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A rule or a name that a service's labels take at the proxy, where all stacks share one namespace.
 *
 * @param id equal for claims that collide
 * @param displayText for people; a rule may hold a token, so only its host is shown
 * @param label the first label that makes the claim
 * @param definition what must be equal for two services to share it
 */
record SiteClaim(
    Kind kind, List<?> id, String displayText, String label, Map<String, String> definition) {
  enum Kind {
    RULE,
    ROUTER,
    SERVICE,
    MIDDLEWARE
  }

  private static final int MAX_PER_SERVICE = 2_000;
  private static final Pattern NAMED =
      Pattern.compile("(traefik\\.(?:http|tcp|udp)\\.(router|service|middleware)s\\.([^.]+))\\..+");
  private static final Map<String, Kind> KINDS =
      Map.of("router", Kind.ROUTER, "service", Kind.SERVICE, "middleware", Kind.MIDDLEWARE);

  /** Returns the rules first, because they say best what is taken. */
  static List<SiteClaim> of(ServiceSpec spec) {
    TraefikLabels labels = TraefikLabels.of(spec);
    List<SiteClaim> claims = new ArrayList<>();
    labels.rules().forEach((router, rule) -> addRule(labels, router, new Rule(rule), claims));
    Map<String, SiteClaim> names = new TreeMap<>();
    for (var label : labels.labels().entrySet()) {
      Matcher key = NAMED.matcher(label.getKey());
      if (key.matches()) {
        String displayText = "Traefik " + key.group(2) + " " + key.group(3);
        Kind kind = KINDS.getOrDefault(key.group(2), Kind.ROUTER);
        SiteClaim claim =
            names.computeIfAbsent(
                key.group(1),
                id ->
                    new SiteClaim(kind, List.of(id), displayText, label.getKey(), new TreeMap<>()));
        // The servers of equal balancers are merged.
        if (!label.getKey().contains(".loadbalancer.server.")) {
          claim.definition.put(label.getKey(), label.getValue());
        }
        if (label.getKey().equals(TraefikLabels.ruleKey(key.group(3)))) {
          claim.definition.put(key.group(1) + ".service", labels.service(key.group(3)));
        }
      }
    }
    claims.addAll(names.values());
    return claims;
  }

  private static void addRule(
      TraefikLabels labels, String router, Rule rule, List<SiteClaim> claims) {
    if (claims.size() >= MAX_PER_SERVICE) {
      return;
    }
    String label = TraefikLabels.ruleKey(router);
    Map<String, String> balancer = Map.of("service", labels.service(router));
    for (Set<String> matchers : rule.alternatives()) {
      String displayText =
          Rule.hostOf(matchers)
              .map(host -> (matchers.size() == 1 ? "site " : "same rule for ") + host)
              .orElse("same rule");
      labels.entryPoints(router).stream()
          .filter(TraefikLabels.ENTRY_POINTS::contains)
          .distinct()
          .forEach(at ->
              claims.add(
                  new SiteClaim(Kind.RULE, List.of(at, matchers), displayText, label, balancer)));
    }
  }
}
