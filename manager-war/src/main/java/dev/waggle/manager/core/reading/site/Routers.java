package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.model.object.Service;
import dev.waggle.model.site.Rule;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikLabels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The HTTP routers of all services at the proxy. It never changes, so any thread may read it. */
final class Routers {
  record Router(Service service, TraefikLabels labels, String name, Rule rule, long priority) {}

  private static final String MIDDLEWARES = "traefik.http.middlewares.";

  /** The types of middleware whose answers depend on what they call or contain. */
  private static final List<String> OPAQUE = List.of("forwardauth", "chain", "plugin");

  private final NavigableSet<String> keys = new TreeSet<>();

  /** A rule without a {@code Host} is under the empty name. */
  private final Map<String, List<Router>> byHost = new HashMap<>();

  private final Map<String, List<TraefikLabels>> byStack = new HashMap<>();

  Routers(RecipeProxy proxy) {
    proxy.state().services().stream().filter(one -> proxy.serves(one.spec())).forEach(this::add);
  }

  private void add(Service service) {
    TraefikLabels labels = TraefikLabels.of(service.spec());
    keys.addAll(labels.labels().keySet());
    if (!labels.labels().isEmpty()) {
      service
          .stack()
          .ifPresent(stack -> byStack.computeIfAbsent(stack, _ -> new ArrayList<>()).add(labels));
    }
    for (var text : labels.rules().entrySet()) {
      long priority =
          labels
              .ofRouter(text.getKey(), "priority")
              .filter(number -> number.matches("-?[1-9]\\d{0,17}"))
              .map(Long::valueOf)
              .orElse((long) text.getValue().length());
      Rule rule = new Rule(text.getValue());
      for (String host : rule.hosts().isEmpty() ? List.of("") : rule.hosts()) {
        byHost
            .computeIfAbsent(host, _ -> new ArrayList<>())
            .add(new Router(service, labels, text.getKey(), rule, priority));
      }
    }
  }

  List<TraefikLabels> labelsOfStack(Service service) {
    return service.stack().map(byStack::get).orElse(List.of());
  }

  /** Returns the routers that match a request, in the order in which Traefik tries them. */
  List<Router> matching(boolean secure, String host, String path) {
    String entryPoint = TraefikLabels.ENTRY_POINTS.get(secure ? 1 : 0);
    return Stream.of(host, Rule.sample(Rule.wildcardOf(host)), "")
        .distinct()
        .flatMap(name -> byHost.getOrDefault(name, List.of()).stream())
        .filter(router -> router.labels.entryPoints(router.name).contains(entryPoint))
        .filter(router -> router.rule.matchesStranger(host, path.split("\\?", 2)[0]))
        .sorted(Comparator.comparingLong(Router::priority).reversed())
        .toList();
  }

  /** Returns the routers that compete with the site's own. Those that share its balancer do not. */
  List<Router> rivals(Site site, TraefikLabels labels) {
    return matching(site.secure(), site.host(), site.path()).stream()
        .filter(router ->
            router.service.name().equals(site.service())
                || !router.labels.service(router.name).equals(labels.service(site.router())))
        .toList();
  }

  /** Returns a middleware of the router that may have given this answer itself. */
  Optional<String> answering(TraefikLabels labels, String router, Answer answer) {
    List<String> types =
        switch (answer.kind() == Answer.Kind.HTTP ? answer.status() : 0) {
          case 301, 302, 303, 307, 308 -> List.of("redirect");
          case 401 -> List.of("basicauth", "digestauth");
          case 403 -> List.of("ipallowlist", "ipwhitelist");
          case 429 -> List.of("ratelimit", "inflightreq");
          default -> List.of();
        };
    return middlewares(labels, router)
        .filter(name -> !types.isEmpty() && !name.equals("retry@http") && mayBe(name, types))
        .findFirst();
  }

  boolean redirects(TraefikLabels labels, String router) {
    return middlewares(labels, router).anyMatch(name -> is(name, "redirect"));
  }

  private static Stream<String> middlewares(TraefikLabels labels, String router) {
    return labels.ofRouter(router, "middlewares").stream()
        .flatMap(names -> Stream.of(names.toLowerCase(Locale.ROOT).split(",")))
        .map(name -> name.strip().replaceFirst("@swarm$", ""));
  }

  /** One that another provider defines may be of any type. */
  private boolean mayBe(String middleware, List<String> types) {
    return middleware.contains("@")
        || Stream.concat(types.stream(), OPAQUE.stream()).anyMatch(type -> is(middleware, type));
  }

  private boolean is(String middleware, String type) {
    String prefix = MIDDLEWARES + middleware + "." + type;
    return !keys.subSet(prefix, prefix + Character.MAX_VALUE).isEmpty();
  }

  /** Whether the swarm serves the name, so that a redirect to it may be followed. */
  boolean hasHost(String host) {
    return !host.isEmpty()
        && (byHost.containsKey(host) || byHost.containsKey(Rule.sample(Rule.wildcardOf(host))));
  }
}
