package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.reading.site.Answer.Grade;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.site.SiteStatus.State;
import dev.waggle.model.site.TraefikLabels;
import java.util.Optional;

/**
 * What an answer says about its site. A deploy, the list of sites, the console and the metrics all
 * ask here.
 *
 * @param middleware the router's middleware that may have answered in the service's place
 */
record SiteJudgement(
    RecipeProxy proxy,
    Watched watched,
    Answer answer,
    ListenerCheck listener,
    Optional<String> middleware) {
  static SiteJudgement of(RecipeProxy proxy, Routers routers, Watched watched, Answer answer) {
    TraefikLabels labels = watched.routing().labels();
    String router = watched.site().router();
    // Traefik wants a port even of a router that only redirects. Nothing need listen on it.
    boolean needsNoPort =
        (answer.isRedirect() || answer.grade().isEmpty()) && routers.redirects(labels, router);
    ListenerCheck listener = ListenerCheck.of(proxy.state(), watched.service(), watched.site());
    return new SiteJudgement(
        proxy,
        watched,
        answer,
        needsNoPort && listener.missesPort() ? ListenerCheck.UNKNOWN : listener,
        routers.answering(labels, router, answer));
  }

  /**
   * Whether visitors get no answer, no route, a 5xx, a redirect loop, or a 400 or 404 after
   * success.
   */
  boolean isBroken() {
    return watched.history().isGone(answer)
        || answer.isWorseThan(
            watched.history().hadSuccess() ? Grade.CLIENT_ERROR : Grade.BAD_REQUEST);
  }

  /** Whether the answer shows that the site is no worse than before. */
  boolean isNoWorse() {
    return answer.grade().isPresent()
        && !listensElsewhere()
        && (!isBroken() || watched.history().excuses(answer));
  }

  boolean listensElsewhere() {
    return listener.missesPort();
  }

  /** Whether a task listens nowhere, and nothing says that its start should be over. */
  boolean mayBeStarting() {
    return listener.state() == ListenerCheck.State.SILENT && !watched.limitsItsStart();
  }

  /** Whether the answer is not known to be the service's, or the proxy's about the service. */
  boolean provesNothing() {
    return answer.grade().isEmpty() || middleware.isPresent();
  }

  State state() {
    boolean isDown =
        switch (answer.kind()) {
          case NO_PROXY, TLS_FAILED -> true;
          case OTHER_ROUTER -> !LikelyCause.runs(proxy.state(), watched.service());
          default -> isBroken();
        };
    if (isDown || (listensElsewhere() && watched.hasListenedElsewhereForLong())) {
      return State.DOWN;
    }
    return provesNothing() ? State.UNKNOWN : State.UP;
  }

  String text() {
    return answer.text() + (state() == State.UNKNOWN ? ", not checked" : "");
  }

  /** Says why the site is not up, and what to do. */
  Optional<String> cause() {
    // Where a task listens cannot explain a request that no router or proxy has taken.
    boolean isRouted = answer.kind() != Kind.NO_ROUTE && answer.kind() != Kind.NO_PROXY;
    if (listensElsewhere() && isRouted) {
      return listener.cause();
    }
    if (middleware.isPresent()) {
      return Optional.of(
          Printable.line(
              "the middleware %s answers in place of %s"
                  .formatted(Printable.cut(middleware.get(), 100), watched.site().service())));
    }
    return state() == State.UP ? Optional.empty() : Optional.of(LikelyCause.of(this));
  }
}
