package dev.waggle.manager.app.admission;

import dev.waggle.manager.adapter.security.ExternalRoot;
import dev.waggle.manager.adapter.security.ExternalSigner;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.model.object.Cluster;
import dev.waggle.node.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Probes the swarm's external CAs from this manager, to find faults before a node needs them. */
public final class ExternalCaWatch {
  private static final Duration PERIOD = Duration.ofSeconds(30);
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  private final Supplier<Optional<Cluster>> cluster;
  private final ExternalSigner signer;
  private Optional<Thread> prober = Optional.empty();
  private long dueNanos = System.nanoTime();

  /**
   * @param cluster empty on a worker
   */
  public ExternalCaWatch(Supplier<Optional<Cluster>> cluster, ExternalSigner signer) {
    this.cluster = cluster;
    this.signer = signer;
  }

  public ExternalSigner signer() {
    return signer;
  }

  /** Starts a background probe if one is due. Not thread-safe. */
  public void poll() {
    Optional<Cluster> swarm = cluster.get();
    Optional<ExternalRoot> root = swarm.flatMap(ExternalRoot::ofNodes);
    if (root.isPresent()
        && System.nanoTime() - dueNanos >= 0
        && prober.filter(Thread::isAlive).isEmpty()) {
      dueNanos = System.nanoTime() + PERIOD.toNanos();
      prober =
          Optional.of(
              Threads.daemon(
                  "waggle-external-ca", () -> signer.probe(root.get(), swarm.orElseThrow().id())));
      prober.get().start();
    }
  }

  /** Returns whether all external CAs are unavailable, so no node can get a certificate. */
  public boolean isUnavailable() {
    return root().filter(signer::isUnavailable).isPresent();
  }

  /** Whether agents may refuse this manager's certificate until an external CA renews it. */
  public boolean isRenewalOverdue(NodeCertificate own, Instant now) {
    return root().isPresent() && !own.isValidAt(isUnavailable() ? now.plus(MAX_CLOCK_SKEW) : now);
  }

  /** Returns the warnings for {@code docker info} and {@code waggle doctor}. */
  public List<String> warnings() {
    String effect =
        isUnavailable()
            ? "Joins, renewals and role changes wait for it"
            : "Another one signs meanwhile";
    return root().map(signer::faults).orElse(List.of()).stream()
        .map(fault ->
            "WARNING: For this manager %s. %s. Repair it, or replace it with \"docker swarm update --external-ca\"."
                .formatted(fault, effect))
        .toList();
  }

  public Optional<Metric> metric() {
    return root()
        .map(root ->
            Metric.flag(
                "waggle_external_ca_up",
                "1 while an external CA works for this manager.",
                !signer.isUnavailable(root)));
  }

  private Optional<ExternalRoot> root() {
    return cluster.get().flatMap(ExternalRoot::ofNodes);
  }
}
