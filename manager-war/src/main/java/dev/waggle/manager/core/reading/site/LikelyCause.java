package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.deciders.site.RecipeProxy;
import dev.waggle.manager.core.deciders.text.Texts;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.policy.Label;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikKeys;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/**
 * Says why a site probably fails, and what to do. Viewers read it, so it quotes only keys and
 * ports.
 */
final class LikelyCause {
  private static final int MAX_QUOTE = 200;

  private LikelyCause() {}

  static String of(RecipeProxy proxy, Watched watched, Answer answer) {
    String service = watched.site().service();
    String cause =
        switch (answer.kind()) {
          case NO_PROXY ->
              "the proxy does not answer on this manager: see docker service ps https_proxy";
          case TLS_FAILED ->
              "if the site wants a client certificate, give %s the label %s=off"
                  .formatted(service, Label.SITE_CHECK.key());
          case NO_ROUTE ->
              missingRoute(proxy, watched)
                  .orElse(
                      "Traefik has not taken the labels of %s: see docker service logs https_proxy"
                          .formatted(service));
          case BARE_404 ->
              missingRoute(proxy, watched)
                  .orElse(
                      proxy.hasCatchAll()
                          ? "this may be a missing route, because https_certs does not run or has just started: see docker service ps https_certs"
                          : "this HTTPS stack cannot tell a missing route from the application's 404: run https/setup again");
          case TIMEOUT, HTTP -> routed(proxy, watched, answer);
        };
    return Printable.line(cause);
  }

  private static Optional<String> missingRoute(RecipeProxy proxy, Watched watched) {
    Site site = watched.site();
    TraefikLabels labels = watched.routing().labels();
    for (String key : labels.labels().keySet()) {
      Optional<String> meant = TraefikKeys.meant(key);
      if (meant.isPresent()) {
        return Optional.of(
            "the label %s is misspelt: write %s".formatted(Texts.key(key), Texts.key(meant.get())));
      }
    }
    if (!labels.strayRules().isEmpty()) {
      return Optional.of(
          "the label %s is misspelt: write traefik.http.routers.NAME.rule"
              .formatted(Texts.cut(Texts.key(labels.strayRules().firstKey()))));
    }
    if (proxy.lacksEntryPoints(labels, site.router())) {
      return Optional.of(
          "the proxy has no entry point %s: write websecure"
              .formatted(
                  Printable.cut(String.join(",", labels.entryPoints(site.router())), MAX_QUOTE)));
    }
    if (labels.port(site.router()).isEmpty()
        && labels.ofRouter(site.router(), "service").isEmpty()) {
      return Optional.of(
          "add the label traefik.http.services.NAME.loadbalancer.server.port to " + site.service());
    }
    return proxy.state().services().stream()
        .filter(other -> !other.name().equals(site.service()))
        .filter(other -> TraefikLabels.of(other.spec()).rules().containsKey(site.router()))
        .filter(other -> proxy.serves(other.spec()))
        .findFirst()
        .map(
            other ->
                "%s also has a router %s, so Traefik drops both: rename one"
                    .formatted(other.name(), Printable.cut(site.router(), MAX_QUOTE)));
  }

  private static String routed(RecipeProxy proxy, Watched watched, Answer answer) {
    String service = watched.site().service();
    if (!watched.routing().networks().contains(RecipeProxy.NETWORK)) {
      return "add %s to the network %s".formatted(service, RecipeProxy.NETWORK);
    }
    if (proxy
        .state()
        .streamTasksOf(watched.service().id())
        .noneMatch(task -> task.state() == TaskState.RUNNING)) {
      return "no task runs: see docker service ps " + service;
    }
    Optional<String> port = watched.routing().labels().port(watched.site().router());
    if (answer.isUnreached() && port.isPresent()) {
      return "%s does not answer on port %s: name the port that it listens on, and let it listen on 0.0.0.0. If it only starts slowly, give it a health check"
          .formatted(service, Printable.cut(port.get(), MAX_QUOTE));
    }
    return "the application %s: see docker service logs %s"
        .formatted(answer.kind() == Answer.Kind.TIMEOUT ? "is too slow" : "fails", service);
  }
}
