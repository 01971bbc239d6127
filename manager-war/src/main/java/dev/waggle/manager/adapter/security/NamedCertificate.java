package dev.waggle.manager.adapter.security;

import dev.waggle.manager.core.membership.cluster.ClientRules;
import dev.waggle.model.object.Cluster;
import dev.waggle.node.Threads;
import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A manager's certificate with its host names, if only an external CA can sign it. It is fetched in
 * the background, and cached in a file for restarts while the CA is down. Thread-safe.
 */
public final class NamedCertificate {
  private static final Logger LOG = System.getLogger(NamedCertificate.class.getName());
  private static final String FILE = "named.crt";
  private static final int MAX_HOSTS = 64;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ExternalSigner signer;
  private final Path file;
  private final InstantSource clock;

  /** The hosts of all callers, so that one certificate serves each address and the console. */
  private final Set<String> allHosts = new LinkedHashSet<>();

  private volatile Optional<Cached> cached = Optional.empty();
  private volatile Optional<Thread> fetcher = Optional.empty();
  private volatile long retryNanos = System.nanoTime();
  private volatile Optional<String> lastError = Optional.empty();

  private record Cached(NodeCertificate plain, NodeCertificate named, List<String> hosts) {}

  public NamedCertificate(ExternalSigner signer, Path directory, InstantSource clock) {
    this.signer = signer;
    this.file = directory.resolve(FILE);
    this.clock = clock;
  }

  /** Returns the certificate with host names, or {@code own} until it is fetched. Never blocks. */
  public synchronized NodeCertificate of(Cluster cluster, NodeCertificate own, List<String> hosts) {
    Optional<Cached> usable = cached.filter(one -> canServeFor(one.named(), own));
    boolean mayFetch =
        fetcher.filter(Thread::isAlive).isEmpty() && System.nanoTime() - retryNanos >= 0;
    if (allHosts.size() > MAX_HOSTS) {
      allHosts.clear();
    }
    allHosts.addAll(hosts);
    if (mayFetch
        && usable
            .filter(one -> one.plain().equals(own) && one.hosts().containsAll(allHosts))
            .isEmpty()) {
      ClientCertificates.signer(own.chain().getFirst(), ClientRules.roots(cluster))
          .filter(root -> root.key().isEmpty())
          .ifPresent(root ->
              start(ExternalRoot.of(root.certificate(), cluster), own, List.copyOf(allHosts)));
    }
    return usable.map(Cached::named).orElse(own);
  }

  /** Waits briefly for a running fetch to finish. */
  public void await() {
    Optional<Thread> thread = fetcher;
    try {
      if (thread.isPresent()) {
        thread.get().join(TIMEOUT.toMillis());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** After a renewal the old certificate serves until the next fetch, unless the roots changed. */
  private boolean canServeFor(NodeCertificate named, NodeCertificate own) {
    return named.isValidAt(clock.instant())
        && named.identity().equals(own.identity())
        && named.root().equals(own.root())
        && named.chain().stream().skip(1).toList().equals(own.chain().stream().skip(1).toList());
  }

  private void start(ExternalRoot root, NodeCertificate own, List<String> hosts) {
    try {
      Thread thread = Threads.daemon("waggle-named-certificate", () -> fetch(root, own, hosts));
      thread.start();
      fetcher = Optional.of(thread);
    } catch (OutOfMemoryError _) {
      retryNanos = System.nanoTime() + RETRY_DELAY.toNanos(); // the caller may be the Raft thread
    }
  }

  private void fetch(ExternalRoot root, NodeCertificate own, List<String> hosts) {
    try {
      CaOrder order = CaOrder.forOwnKey(NodeKey.of(own), own.identity(), hosts);
      String pem = readCached(root, order).orElseGet(() -> writeCached(signer.sign(root, order)));
      cached = Optional.of(new Cached(own, own.withLeaf(Pem.certificates(pem).getFirst()), hosts));
      lastError = Optional.empty();
    } catch (GeneralSecurityException | RuntimeException e) {
      retryNanos = System.nanoTime() + RETRY_DELAY.toNanos();
      Optional<String> before = lastError;
      lastError =
          Optional.of(
              "no certificate yet with this manager's host names, which remote clients and browsers check: "
                  + e.getMessage());
      LOG.log(lastError.equals(before) ? Level.DEBUG : Level.WARNING, lastError.orElseThrow());
    }
  }

  private Optional<String> readCached(ExternalRoot root, CaOrder order) {
    try {
      return Optional.of(
          order.validate(
              Files.readString(file), RootCertificate.parse(root.pem()), clock.instant()));
    } catch (IOException | GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  private String writeCached(String pem) {
    try {
      WholeFile.replace(file, pem.getBytes(StandardCharsets.US_ASCII), WholeFile.PUBLIC);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot write " + file + ": " + e.getMessage());
    }
    return pem;
  }
}
