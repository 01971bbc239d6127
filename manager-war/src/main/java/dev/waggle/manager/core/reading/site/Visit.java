package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.SiteLabels;
import dev.waggle.model.site.Site;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Requests a site as a browser would, with its redirects as far as they stay in the swarm. */
public final class Visit {
  /** The recipe's proxy answers this path itself, under any name. */
  public static final String PING = "/.well-known/acme-challenge/ping";

  /** Browsers give up here. */
  private static final int MAX_REDIRECTS = 20;

  private static final long MAX_MILLIS = 15_000;

  /**
   * @param path perhaps with a query
   */
  public record Page(boolean secure, String host, String path) {}

  /** Sends one request to a port of this machine. */
  public interface Sender {
    Response send(Page page, int port, List<String> cookies);
  }

  /**
   * @param headers the values by the name in lower case
   */
  public record Response(
      Answer answer, Map<String, List<String>> headers, Optional<Page> location) {
    List<String> header(String name) {
      return headers.getOrDefault(name, List.of());
    }
  }

  private final RecipeProxy proxy;
  private final Routers routers;
  private final Site site;
  private final boolean hasPing;

  /** By host and name. A site may redirect until it gets its cookie back. */
  private final Map<String, Map<String, String>> cookies = new HashMap<>();

  Visit(RecipeProxy proxy, Routers routers, Site site, boolean hasPing) {
    this.proxy = proxy;
    this.routers = routers;
    this.site = site;
    this.hasPing = hasPing;
  }

  public Answer run(Sender sender) {
    if (hasPing) {
      Response ping = send(sender, new Page(site.secure(), site.host(), PING));
      Answer answer = ping.answer;
      if (answer.status() == 0) {
        return answer.kind() == Kind.TIMEOUT ? answer.as(Kind.NO_PROXY) : answer;
      }
      if (answer.status() != 200 || !ping.header("content-length").equals(List.of("2"))) {
        return new Answer(Kind.OTHER_PROGRAM, 0, answer.at(), answer.millis(), Optional.empty());
      }
    }
    return follow(sender);
  }

  /**
   * A redirect counts as success, unless it has no end, or its service leads to a broken page of
   * its own or to a path of the site's name that has no route.
   */
  private Answer follow(Sender sender) {
    Response last = send(sender, new Page(site.secure(), site.host(), site.path()));
    Answer first = last.answer;
    long millis = first.millis();
    boolean isOwn = true;
    for (int redirects = 0; millis < MAX_MILLIS && last.answer.isRedirect(); redirects++) {
      Page page = last.location.filter(this::mayRequest).orElse(null);
      if (page == null) {
        break;
      }
      if (redirects == MAX_REDIRECTS) {
        return first.as(Kind.REDIRECT_LOOP);
      }
      last = send(sender, page);
      Answer end = last.answer;
      millis += end.millis();
      isOwn =
          serviceOf(page)
              .map(service -> service.name().equals(site.service()))
              .orElse(isOwn && (end.kind() == Kind.NO_ROUTE || end.isRedirect()));
      if (isOwn && (end.isFault() || end.isNotFound())) {
        return new Answer(end.kind(), end.status(), end.at(), millis, first.certificate(), true);
      }
    }
    return first;
  }

  private Response send(Sender sender, Page page) {
    Map<String, String> own = cookies.computeIfAbsent(page.host(), _ -> new TreeMap<>());
    Response response =
        sender.send(page, proxy.port(page.secure()).orElseThrow(), List.copyOf(own.values()));
    response.header("set-cookie").stream()
        .map(cookie -> cookie.split(";", 2)[0])
        .filter(cookie -> cookie.matches("[ -~]{1,4096}"))
        .forEach(cookie -> own.put(cookie.split("=", 2)[0], cookie));
    return response;
  }

  private boolean mayRequest(Page page) {
    return routers.hasHost(page.host)
        && proxy.port(page.secure).isPresent()
        && serviceOf(page)
            .map(service -> !SiteLabels.of(service.spec()).isOff(page.host))
            .orElse(page.host.equals(site.host()));
  }

  private Optional<Service> serviceOf(Page page) {
    // Without a router on port 80 the proxy redirects to HTTPS.
    return Stream.of(page.secure, true)
        .flatMap(secure -> routers.matching(secure, page.host, page.path).stream())
        .findFirst()
        .map(Routers.Router::service);
  }
}
