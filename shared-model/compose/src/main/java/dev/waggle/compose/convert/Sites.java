package dev.waggle.compose.convert;

import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.SiteLabels;
import dev.waggle.model.site.Rule;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikKeys;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.stack.Note;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts {@code x-waggle-site} to Traefik's labels. A label that the file sets itself wins. */
final class Sites {
  private static final String ROUTERS = "traefik.http.routers.";
  private static final Pattern HOST =
      Pattern.compile(
          "(?=.{1,249}$)(\\*\\.)?([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z][a-z0-9-]{0,62}");

  private final Conversion stack;
  private final Map<String, Note> places;

  private record Owner(String key, boolean shares) {}

  /** The first service with each host. */
  private final Map<String, Owner> owners = new HashMap<>();

  /**
   * @param places gets the position of each label for Traefik
   */
  Sites(Conversion stack, Map<String, Note> places) {
    this.stack = stack;
    this.places = places;
  }

  void addLabels(String key, Value service, boolean isJob, Map<String, String> labels) {
    Map<String, Value> written = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    written.putAll(service.get("deploy.labels").entries());
    written.forEach((label, at) -> note(key, label, at));
    Value all = service.get(Site.KEY);
    if (all.items().isEmpty() || !fits(service, isJob)) {
      return;
    }
    List<String> ownServices = names(labels, "services");
    List<String> ownRouters = names(labels, "routers");
    Map<String, Value> added = new TreeMap<>();
    int number = 0;
    for (Value site : all.items()) {
      String host = site.text("host").toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
      checkSite(key, site, host, labels);
      String router = ROUTERS + TraefikLabels.declaredRouter(stack.scoped(key), ++number);
      // The file's only balancer may have options, such as sticky sessions, that are meant for it.
      boolean usesOwn =
          ownServices.size() == 1
              && written
                  .getOrDefault(port(ownServices.getFirst()), all.items().getFirst().get("port"))
                  .text()
                  .equals(site.text("port"));
      String balancer = usesOwn ? ownServices.getFirst() : TraefikLabels.declaredService(host);
      added.put(router + ".rule", Value.of(site.node(), "Host(`" + host + "`)"));
      added.put(router + ".service", Value.of(site.node(), balancer));
      added.put(port(balancer), site.get("port"));
      addProtocol(site, balancer, added);
      if (host.startsWith("*")) {
        // By the length of their rules, it would tie with a name whose first label is one letter.
        added.put(router + ".priority", Value.of(site.node(), "1"));
      }
      String middlewares = String.join(",", site.get("middlewares").texts());
      if (!middlewares.isEmpty()) {
        added.put(router + ".middlewares", Value.of(site.node(), middlewares));
      }
      addCheck(site, Rule.sample(host), labels);
    }
    ownRouters.stream()
        .map(router -> ROUTERS + router + ".service")
        .filter(link -> !written.containsKey(link) && !added.containsKey(link))
        .forEach(link -> link(link, key, all, ownServices, added));
    added.keySet().removeIf(written::containsKey);
    added.forEach((label, value) -> {
      stack.countSize(value.node(), label + value.text());
      labels.put(label, value.text());
      note(key, label, value);
    });
  }

  private static void addProtocol(Value site, String balancer, Map<String, Value> added) {
    String scheme = option(balancer, "server.scheme");
    if (site.get("protocol").is("grpc")) {
      added.put(scheme, Value.of(site.node(), "h2c"));
    } else if (site.get("protocol").is("https")) {
      added.put(scheme, Value.of(site.node(), "https"));
      added.put(
          option(balancer, "serverstransport"),
          Value.of(site.node(), TraefikLabels.ANY_CERTIFICATE));
    }
  }

  private boolean fits(Value service, boolean isJob) {
    Value all = service.get(Site.KEY);
    if (isJob || service.text("deploy.mode").endsWith("job")) {
      stack.error(all, "a job cannot have a site: remove it");
    } else if (service.get("network_mode").isPresent()) {
      stack.error(all, "the proxy reaches a site through a network: remove network_mode");
    } else if (all.items().size() > Site.MAX_PER_SERVICE) {
      stack.error(all, "has more than " + Site.MAX_PER_SERVICE + " sites: split the service");
    } else {
      return true;
    }
    return false;
  }

  private void checkSite(String key, Value site, String host, Map<String, String> labels) {
    boolean shares = Label.SITE_SHARED.is(labels, "true");
    Owner owner = owners.putIfAbsent(host, new Owner(key, shares));
    if (!HOST.matcher(host).matches()) {
      stack.error(
          site.get("host"),
          host.chars().anyMatch(c -> c > 127)
              ? "write an international name in its ASCII form, which begins with xn--"
              : "the host must be a full DNS name such as shop.example.com or *.example.com, without https:// or a path");
    } else if (owner != null && key.equals(owner.key)) {
      stack.error(site, "has this host twice: remove one");
    } else if (owner != null && !shares && !owner.shares) {
      stack.error(
          site,
          "service %s has this host, too: remove one, or write %s: [] where it is inherited. To let both answer, add %s=true to deploy.labels"
              .formatted(owner.key, Site.KEY, Label.SITE_SHARED.key()));
    }
    if (!(site.get("port").scalar() instanceof Long port && port >= 1 && port <= 65_535)) {
      stack.error(site.get("port"), "the port must be from 1 to 65535");
    }
  }

  private void addCheck(Value site, String host, Map<String, String> labels) {
    String check = site.text("check").replaceFirst("(?i)^(false|no)$", "off");
    if (check.matches(SiteLabels.ONE_CHECK)) {
      labels.merge(Label.SITE_CHECK.key(), host + "=" + check, (own, added) -> own + " " + added);
    } else if (!check.matches("(?i)|true")) {
      stack.error(site.get("check"), "must be a path such as /health, or false");
    }
    Value grace = site.get("grace");
    if (grace.isPresent()) {
      String key = Label.SITE_GRACE.key();
      SiteLabels.graceFault(grace.text())
          .ifPresentOrElse(
              fault -> stack.error(grace, fault), () -> labels.putIfAbsent(key, grace.text()));
      if (!grace.is(labels.getOrDefault(key, grace.text()))) {
        stack.error(grace, "the sites of a service have one grace period: remove one");
      }
    }
  }

  /** Traefik links a router by itself only while the service has one balancer. */
  private void link(
      String label, String key, Value all, List<String> ownServices, Map<String, Value> added) {
    Value port = all.items().getFirst().get("port");
    if (ownServices.size() == 1) {
      added.put(label, Value.of(all.node(), ownServices.getFirst()));
    } else if (ownServices.isEmpty()
        && all.items().stream().allMatch(site -> site.text("port").equals(port.text()))) {
      // Not a site's balancer, which another stack may share.
      String balancer = TraefikLabels.declaredRouter(stack.scoped(key), 0);
      added.put(label, Value.of(all.node(), balancer));
      added.put(port(balancer), port);
    } else {
      stack.error(
          all,
          "Traefik cannot tell the port of a router beside it: add the labels %s=NAME and %s"
              .formatted(label, port("NAME")));
    }
  }

  private void note(String key, String label, Value at) {
    places.put(TraefikLabels.place(stack.scoped(key), label), at.node().note(Note.Level.INFO, ""));
    TraefikKeys.problem(label, at.text())
        .ifPresent(problem -> stack.project.notes().advice(at.node(), problem));
  }

  private static String port(String balancer) {
    return option(balancer, "server.port");
  }

  private static String option(String balancer, String name) {
    return "traefik.http.services." + balancer + ".loadbalancer." + name;
  }

  /** Returns the names of the file's own routers or services, in their case. */
  private static List<String> names(Map<String, String> labels, String section) {
    Pattern pattern = Pattern.compile("(?i)traefik\\.http\\." + section + "\\.([^.]+)\\.");
    return labels.keySet().stream()
        .map(pattern::matcher)
        .filter(Matcher::lookingAt)
        .map(found -> found.group(1))
        .distinct()
        .toList();
  }
}
