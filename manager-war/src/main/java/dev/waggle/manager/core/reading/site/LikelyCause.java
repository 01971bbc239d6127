package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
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
  private static final String NO_TASK = "no task runs: see docker service ps ";

  private LikelyCause() {}

  static String of(SiteJudgement judged) {
    RecipeProxy proxy = judged.proxy();
    Watched watched = judged.watched();
    String service = watched.site().service();
    String cause =
        switch (judged.answer().kind()) {
          case NO_PROXY ->
              "the proxy does not answer on this manager: see docker service ps https_proxy";
          case TLS_FAILED ->
              "if the site wants a client certificate, give %s the label %s=off"
                  .formatted(service, Label.SITE_CHECK.key());
          case NO_ROUTE ->
              judged.answer().redirected()
                  ? "%s redirects to a path that has no route: tell the application its base path, or widen the rule"
                      .formatted(service)
                  : missingRoute(proxy, watched)
                      .orElse(
                          "Traefik has not taken the labels of %s: see docker service logs https_proxy"
                              .formatted(service));
          case BARE_404 ->
              missingRoute(proxy, watched)
                  .orElse(
                      "this may be a missing route, because https_certs does not run or has just started: see docker service ps https_certs");
          case OTHER_PROGRAM ->
              "another program answers on port %s of this manager: stop it, so that the proxy gets the port"
                  .formatted(proxy.port(watched.site().secure()).orElse(0));
          case OTHER_ROUTER ->
              runs(proxy.state(), watched.service())
                  ? "a router of %s answers in place of %s"
                      .formatted(watched.cover().orElse("another service"), service)
                  : NO_TASK + service;
          case REDIRECT_LOOP ->
              "if %s redirects to HTTPS, let it trust the header X-Forwarded-Proto; else see its redirects and middlewares"
                  .formatted(service);
          case TIMEOUT, HTTP -> routed(judged);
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
        .map(other ->
            "%s also has a router %s, so Traefik drops both: rename one"
                .formatted(other.name(), Printable.cut(site.router(), MAX_QUOTE)));
  }

  private static Optional<String> transport(Watched watched) {
    return watched.routing().labels().ofBalancer(watched.site().router(), "serverstransport");
  }

  private static boolean speaksHttps(Watched watched) {
    TraefikLabels labels = watched.routing().labels();
    return labels.ofBalancer(watched.site().router(), "server.scheme").equals(Optional.of("https"));
  }

  static boolean runs(ClusterState state, Service service) {
    return state
        .streamTasksOf(service.id())
        .filter(task -> task.state() == TaskState.RUNNING && DesiredState.isWanted(task))
        .flatMap(task -> task.nodeId().stream())
        .anyMatch(node -> !NodeConditions.isLost(state, node));
  }

  static String otherPath(SiteJudgement judged) {
    return "If %s is right here, name another path to check: %s"
        .formatted(
            judged.answer().status(),
            judged.watched().site().isDeclared()
                ? "\"check: /health\" in " + Site.KEY
                : "\"%s: /health\" in deploy.labels".formatted(Label.SITE_CHECK.key()));
  }

  private static String routed(SiteJudgement judged) {
    Watched watched = judged.watched();
    Answer answer = judged.answer();
    String service = watched.site().service();
    if (answer.is(Answer.Grade.BAD_REQUEST) || answer.isForbidden()) {
      return "%s refuses the request: if it has a list of allowed hosts, add this name. %s"
          .formatted(service, otherPath(judged));
    }
    if (answer.isNotFound()) {
      return "%s no longer has this page. %s".formatted(service, otherPath(judged));
    }
    if (!watched.routing().networks().contains(RecipeProxy.NETWORK)) {
      return "add %s to the network %s".formatted(service, RecipeProxy.NETWORK);
    }
    if (!runs(judged.proxy().state(), watched.service())) {
      return NO_TASK + service;
    }
    if (answer.status() == 500 && transport(watched).isEmpty() && speaksHttps(watched)) {
      return "the proxy may not trust the certificate of %s: write \"protocol: https\" in %s"
          .formatted(service, Site.KEY);
    }
    Optional<String> port = watched.routing().labels().port(watched.site().router());
    // Guess at the port only where no agent has told, or is about to tell, what listens.
    boolean isUnknown = judged.listener().state() == ListenerCheck.State.UNKNOWN;
    if (answer.isUnreached() && port.isPresent() && isUnknown) {
      return "%s does not answer on port %s: name the port that it listens on, and let it listen on 0.0.0.0. If it only starts slowly, give it a health check"
          .formatted(service, Printable.cut(port.get(), MAX_QUOTE));
    }
    return "the application %s: see docker service logs %s"
        .formatted(
            answer.kind() == Answer.Kind.TIMEOUT ? "hangs or is too slow" : "fails", service);
  }
}
