package dev.waggle.manager.adapter.security;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts certificates that the swarm's root signed, that are valid now and that pass the peer rule.
 * An {@link ExpiredCertificateRule} may waive the validity period. Host names are not checked:
 * addresses change, and the certificate's subject identifies the node.
 */
final class SwarmTrust extends X509ExtendedTrustManager {
  private final Supplier<RootCertificate> root;
  private final PeerRule rule;
  private final ExpiredCertificateRule expiredRule;
  private final InstantSource clock;
  private final Predicate<X509Certificate> refused;

  SwarmTrust(Supplier<RootCertificate> root, PeerRule rule, InstantSource clock) {
    this(root, rule, ExpiredCertificateRule.NOBODY, clock);
  }

  SwarmTrust(
      Supplier<RootCertificate> root,
      PeerRule rule,
      ExpiredCertificateRule expiredRule,
      InstantSource clock) {
    this(root, rule, expiredRule, clock, _ -> false);
  }

  private SwarmTrust(
      Supplier<RootCertificate> root,
      PeerRule rule,
      ExpiredCertificateRule expiredRule,
      InstantSource clock,
      Predicate<X509Certificate> refused) {
    this.refused = refused;
    this.root = root;
    this.rule = rule;
    this.expiredRule = expiredRule;
    this.clock = clock;
  }

  SwarmTrust refusing(Predicate<X509Certificate> keys) {
    return new SwarmTrust(root, rule, expiredRule, clock, keys);
  }

  void check(List<X509Certificate> chain) throws CertificateException {
    Instant now = clock.instant();
    ChainCheck.requireTrusted(root.get(), chain, verificationTime(chain, now));
    Optional<String> refusal = rule.refusal(Identity.of(chain.getFirst()));
    if (refusal.isPresent()) {
      throw new CertificateException(refusal.get());
    }
    if (refused.test(chain.getFirst())) {
      throw new CertificateException(
          "this manager does not list that key of node " + Identity.of(chain.getFirst()).nodeId());
    }
  }

  /** The time to verify the chain at: now, or the nearest valid instant if expiry is waived. */
  private Instant verificationTime(List<X509Certificate> chain, Instant now)
      throws CertificateException {
    Instant valid = chain.isEmpty() ? now : nearestValid(chain.getFirst(), now);
    boolean waived =
        !valid.equals(now)
            && expiredRule.accepts(Identity.of(chain.getFirst()), chain.getFirst().getPublicKey());
    return waived ? valid : now;
  }

  private static Instant nearestValid(X509Certificate peerCert, Instant now) {
    Instant first = peerCert.getNotBefore().toInstant();
    Instant last = peerCert.getNotAfter().toInstant();
    if (now.isBefore(first)) {
      return first;
    }
    return now.isAfter(last) ? last : now;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(List.of(chain));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(List.of(chain));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(List.of(chain));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(List.of(chain));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(List.of(chain));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(List.of(chain));
  }

  /** Returns no issuers: the swarm's own clients know which certificate to present. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
