package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.names.FirstLookups;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.net.Ipv4;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks starting standalone containers, and installs DNS rules for their first lookups. */
final class StartingContainers {
  private static final Logger LOG = System.getLogger(StartingContainers.class.getName());

  /** An expected start expires, because the end of a restart is not reported and it may fail. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  /** Uses the last table, so that it shadows no route, and its own protocol number for flushes. */
  private static final String ROUTE = " dev lo table default proto 188";

  private final Map<String, Start> starts = new ConcurrentHashMap<>();

  /** Empty while unknown: the previous agent process may have left rules. */
  private Optional<FirstLookups> appliedRules = Optional.empty();

  private record Start(long pidBefore, long untilNanos) {}

  /** Records that the container is about to start. Thread-safe. */
  void expect(String container, long pidBefore) {
    forgetOverdue();
    starts.put(container, new Start(pidBefore, System.nanoTime() + START_TIMEOUT.toNanos()));
  }

  /** Cancels {@link #expect}. Thread-safe. */
  void forget(String container) {
    starts.remove(container);
  }

  Set<String> expected() {
    forgetOverdue();
    return Set.copyOf(starts.keySet());
  }

  /** Records that the container has its own DNS rules. A new pid completes an expected restart. */
  void onDnsRedirectInstalled(String container, long pid) {
    starts.computeIfPresent(
        container, (_, start) -> start.pidBefore() == 0 || start.pidBefore() == pid ? start : null);
  }

  /**
   * Applies the rules. A failure is only logged, because it costs a first lookup at most.
   *
   * @param nameservers the servers to which the engine forwards
   */
  void apply(FirstLookups wanted, List<String> nameservers) {
    if (appliedRules.equals(Optional.of(wanted))) {
      return;
    }
    try {
      Programs.run("nft -f -", wanted.rules()).orThrow();
      Programs.run("ip route flush" + ROUTE);
      if (!wanted.ports().isEmpty()) {
        // Without a route the engine sends nothing that a rule could catch.
        nameservers.stream()
            .filter(server -> Ipv4.parse(server).isPresent())
            .filter(server -> HostScanner.sourceTowards(server).isEmpty())
            .forEach(server -> Programs.run("ip route replace " + server + ROUTE));
      }
      appliedRules = Optional.of(wanted);
    } catch (NetworkFailure e) {
      appliedRules = Optional.empty();
      LOG.log(
          wanted.ports().isEmpty() ? Level.DEBUG : Level.WARNING,
          "a container that starts may miss its first lookups: {0}",
          e.text());
    }
  }

  private void forgetOverdue() {
    starts.values().removeIf(start -> System.nanoTime() - start.untilNanos() > 0);
  }
}
