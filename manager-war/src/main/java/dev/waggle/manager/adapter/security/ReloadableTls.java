package dev.waggle.manager.adapter.security;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Mutual TLS with this node's certificate. A context stays usable when the certificate or the root
 * is replaced: new handshakes show and trust the new ones, connections that stand are not touched.
 * Thread-safe.
 */
public final class ReloadableTls {
  /** Set it on every socket, engine or client: the contexts of the JDK would offer 1.2 too. */
  public static final String PROTOCOL = "TLSv1.3";

  private final SwappableKey key;
  private final InstantSource clock;
  private final EndedRule ended;

  /** Of one that takes no certificate that has ended. */
  public ReloadableTls(NodeCertificate first, InstantSource clock) {
    this(first, clock, EndedRule.NOBODY);
  }

  /**
   * @param clock decides whether a peer's certificate is valid
   * @param ended whose counts though it has ended, unless a context has a rule of its own for that
   */
  public ReloadableTls(NodeCertificate first, InstantSource clock, EndedRule ended) {
    this.key = new SwappableKey(first);
    this.clock = clock;
    this.ended = ended;
  }

  /** What new handshakes show. */
  public NodeCertificate certificate() {
    return key.current();
  }

  /** New handshakes show this certificate and trust its root. */
  public void replace(NodeCertificate next) {
    key.replace(next);
  }

  /**
   * A context for servers and clients that accepts peers of this swarm that pass the rule. Whether
   * a server also serves clients without a certificate is the server's choice (want or need).
   */
  public SSLContext context(PeerRule rule) {
    return context(rule, ended);
  }

  /** The same, with a rule of its own for certificates that have ended. */
  public SSLContext context(PeerRule rule, EndedRule whose) {
    return context(
        new KeyManager[] {key},
        new SwarmTrust(() -> certificate().root(), ours(rule), whose, clock));
  }

  /** For the Raft port: the same, but for the certificates whose keys are refused. */
  public SSLContext logContext(PeerRule rule, Predicate<X509Certificate> refused) {
    return context(
        new KeyManager[] {key},
        new SwarmTrust(() -> certificate().root(), ours(rule), ended, clock).refusing(refused));
  }

  /** For the cluster port: any node of the swarm, and the clients that pass the test. */
  SSLContext clusterPortContext(Predicate<X509Certificate> clients) {
    SwarmTrust nodes =
        new SwarmTrust(() -> certificate().root(), ours(PeerRule.MEMBER), EndedRule.ANYBODY, clock);
    return context(new KeyManager[] {key}, new ClusterPortTrust(nodes, clients));
  }

  /** Another swarm may have been made from the same root. */
  private PeerRule ours(PeerRule rule) {
    PeerRule sameCluster =
        peer ->
            peer.clusterId().equals(certificate().identity().clusterId())
                ? Optional.empty()
                : Optional.of(
                    "Permission denied: remote certificate not part of organization: "
                        + certificate().identity().clusterId().value());
    return sameCluster.and(rule);
  }

  static SSLContext context(KeyManager[] keys, TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(keys, new TrustManager[] {trust}, null);
      // A resumed session would show the old certificate after a swap and skip the checks.
      context.getClientSessionContext().setSessionTimeout(1);
      context.getServerSessionContext().setSessionTimeout(1);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot set up TLS", e);
    }
  }

  @Override
  public String toString() {
    return "ReloadableTls[" + certificate() + "]";
  }
}
