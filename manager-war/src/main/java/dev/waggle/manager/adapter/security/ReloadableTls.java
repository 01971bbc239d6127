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
 * Mutual TLS with this node's certificate. A context survives the replacement of certificate or
 * root: new handshakes use the new ones, and open connections are unaffected. Thread-safe.
 */
public final class ReloadableTls {
  /** The only TLS version. Set it on every socket or client, or the JDK also offers 1.2. */
  public static final String PROTOCOL = "TLSv1.3";

  private final SwappableKey key;
  private final InstantSource clock;
  private final ExpiredCertificateRule expiredRule;

  /** Creates an instance that rejects all expired certificates. */
  public ReloadableTls(NodeCertificate first, InstantSource clock) {
    this(first, clock, ExpiredCertificateRule.NOBODY);
  }

  /**
   * @param clock decides whether a peer's certificate is valid
   * @param expiredRule which expired certificates are accepted, unless a context has its own rule
   */
  public ReloadableTls(
      NodeCertificate first, InstantSource clock, ExpiredCertificateRule expiredRule) {
    this.key = new SwappableKey(first);
    this.clock = clock;
    this.expiredRule = expiredRule;
  }

  /** The certificate that new handshakes present. */
  public NodeCertificate certificate() {
    return key.current();
  }

  /** New handshakes present this certificate and trust its root. */
  public void replace(NodeCertificate next) {
    key.replace(next);
  }

  /**
   * A context for servers and clients that accepts peers of this swarm that pass the rule. Whether
   * a server also serves clients without a certificate is the server's choice (want or need).
   */
  public SSLContext context(PeerRule rule) {
    return context(rule, expiredRule);
  }

  /** Returns a context with its own rule for expired certificates. */
  public SSLContext context(PeerRule rule, ExpiredCertificateRule onExpired) {
    return context(
        new KeyManager[] {key},
        new SwarmTrust(() -> certificate().root(), inSameCluster(rule), onExpired, clock));
  }

  /** Returns the context of the Raft port, which also rejects {@code refused} certificates. */
  public SSLContext raftContext(PeerRule rule, Predicate<X509Certificate> refused) {
    return context(
        new KeyManager[] {key},
        new SwarmTrust(() -> certificate().root(), inSameCluster(rule), expiredRule, clock)
            .refusing(refused));
  }

  /** Returns the cluster port's context, which accepts all nodes and the matching clients. */
  SSLContext clusterPortContext(Predicate<X509Certificate> clients) {
    SwarmTrust nodes =
        new SwarmTrust(
            () -> certificate().root(),
            inSameCluster(PeerRule.MEMBER),
            ExpiredCertificateRule.ANYBODY,
            clock);
    return context(new KeyManager[] {key}, new ClusterPortTrust(nodes, clients));
  }

  /** Adds a check of the cluster id, because another swarm may use the same root. */
  private PeerRule inSameCluster(PeerRule rule) {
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
