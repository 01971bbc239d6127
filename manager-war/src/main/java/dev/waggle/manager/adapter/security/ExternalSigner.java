package dev.waggle.manager.adapter.security;

import static dev.waggle.manager.core.state.decision.RejectedException.unavailable;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.Printable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Gets certificates from external CAs, and remembers which of them fail. It blocks the caller, so
 * no control loop may sign or probe. Thread-safe.
 */
public final class ExternalSigner {
  private static final Logger LOG = System.getLogger(ExternalSigner.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int LONGEST_REASON = 300;

  /** The limit on node requests that wait for a CA at once. Each holds an API thread. */
  private static final int MAX_CONCURRENT = 4;

  private final Cfssl cfssl;
  private final InstantSource clock;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);

  /** By CA URL: why the last node request or test request failed. */
  private final Map<String, String> faults = new ConcurrentHashMap<>();

  /**
   * @param own this node's certificate, if it has one
   */
  public ExternalSigner(Supplier<Optional<NodeCertificate>> own, InstantSource clock) {
    this(new Cfssl(own, TIMEOUT), clock);
  }

  ExternalSigner(Cfssl cfssl, InstantSource clock) {
    this.cfssl = cfssl;
    this.clock = clock;
  }

  /**
   * Returns the certificate as PEM text, from the first CA that fulfills the order.
   *
   * @throws RejectedException 503, with each CA's reason
   */
  public String sign(ExternalRoot root, CaOrder order) {
    return tryEachCa(root, url -> signAt(root, url, order));
  }

  /** Like {@link #sign}, but limits concurrency: to one request while all CAs are failing. */
  public String signForNode(ExternalRoot root, CaOrder order, ClusterId cluster) {
    boolean allFailing = isUnavailable(root);
    int needed = allFailing ? MAX_CONCURRENT : 1;
    try {
      if (!permits.tryAcquire(needed, allFailing ? 0 : 500, TimeUnit.MILLISECONDS)) {
        throw unavailable(
            allFailing ? String.join("; ", faults(root)) : "the external CA is busy: try again");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw unavailable("the request was cancelled");
    }
    try {
      return tryEachCa(root, url -> signAndTrack(root, url, order, cluster));
    } finally {
      permits.release(needed);
    }
  }

  /** Checks which CAs work. Only a failing or unreachable CA gets a test request to sign. */
  public void probe(ExternalRoot root, ClusterId cluster) {
    faults.keySet().retainAll(root.urls());
    for (String url : root.urls()) {
      if (faults.containsKey(url) || !cfssl.isReachable(root, url)) {
        sendTestOrder(root, url, cluster);
      }
    }
  }

  /** Returns one message for each failing CA. */
  public List<String> faults(ExternalRoot root) {
    return root.urls().stream().map(faults::get).filter(Objects::nonNull).toList();
  }

  /** Whether all CAs of the root are failing. */
  public boolean isUnavailable(ExternalRoot root) {
    return faults.keySet().containsAll(root.urls());
  }

  private interface Attempt {
    String run(String url) throws IOException;
  }

  /** Tries each CA, failing ones last, so that a node does not wait for their timeouts. */
  private String tryEachCa(ExternalRoot root, Attempt attempt) {
    List<String> reasons = new ArrayList<>();
    for (String url :
        root.urls().stream().sorted(Comparator.comparing(faults::containsKey)).toList()) {
      try {
        return attempt.run(url);
      } catch (IOException e) {
        reasons.add(String.valueOf(e.getMessage()));
      }
    }
    throw unavailable(
        reasons.isEmpty()
            ? "no external CA with an https URL is set for that root"
            : String.join("; ", reasons));
  }

  private String signAndTrack(ExternalRoot root, String url, CaOrder order, ClusterId cluster)
      throws IOException {
    try {
      String signed = signAt(root, url, order);
      markHealthy(url);
      return signed;
    } catch (IOException e) {
      if (e.getCause() instanceof Cfssl.Refusal) {
        // The request may be at fault, and one node must not mark the CA as failing for all.
        sendTestOrder(root, url, cluster);
      } else {
        markFailing(url, e);
      }
      throw e;
    }
  }

  private void sendTestOrder(ExternalRoot root, String url, ClusterId cluster) {
    try {
      signAt(root, url, CaOrder.forProbe(cluster));
      markHealthy(url);
    } catch (IOException e) {
      markFailing(url, e);
    }
  }

  private void markHealthy(String url) {
    if (faults.remove(url) != null) {
      LOG.log(Level.INFO, name(url) + " signs again");
    }
  }

  private void markFailing(String url, IOException failure) {
    String why = String.valueOf(failure.getMessage());
    if (!Thread.currentThread().isInterrupted() && faults.put(url, why) == null) {
      LOG.log(Level.WARNING, why);
    }
  }

  private String signAt(ExternalRoot root, String url, CaOrder order) throws IOException {
    try {
      return order.validate(
          cfssl.sign(root, url, order), RootCertificate.parse(root.pem()), clock.instant());
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      String what =
          e instanceof IOException ? " does not sign: " : " gave an unusable certificate: ";
      throw new IOException(
          name(url)
              + what
              + Printable.line(Printable.cut(String.valueOf(e.getMessage()), LONGEST_REASON)),
          e);
    }
  }

  /** Names a CA by host and port only: joining nodes see this, and the URL may hold a token. */
  private static String name(String url) {
    return "the external CA " + url.replaceAll("^\\w+://([^/]*@)?|[/?#].*", "");
  }
}
