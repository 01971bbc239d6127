package dev.waggle.manager.adapter.security;

import dev.waggle.manager.core.membership.cluster.ClientRules;
import dev.waggle.manager.core.membership.cluster.ClientRules.Root;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.manager.core.membership.cluster.RootMaker;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;

/** Creates a swarm's root CAs, and validates those that an operator supplies. Thread-safe. */
public final class Roots implements RootMaker {
  /** The limit on a root's PEM text, in characters. Every node object stores a copy. */
  static final int LONGEST = 8_000;

  private static final int MIN_RSA_BITS = 2_048;
  private static final int KEY_CERT_SIGN = 5;
  private static final String NOT_CROSSED =
      "unable to generate a cross-signed certificate for root rotation: ";
  private static final Identity NOBODY =
      new Identity(new NodeId("0".repeat(25)), Role.WORKER, new ClusterId("0".repeat(25)));

  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();

  private final ExternalSigner external;

  /** Creates an instance that presents no client certificate to external CAs. */
  public Roots(InstantSource clock) {
    this(clock, new ExternalSigner(Optional::empty, clock));
  }

  public Roots(InstantSource clock, ExternalSigner external) {
    this.clock = clock;
    this.external = external;
  }

  /**
   * Returns the root of a new swarm: the one in the settings, or else a generated one.
   *
   * @throws RejectedException 400 if the supplied root is unusable
   */
  public NewCluster.Authority first(CaConfig asked) {
    Root first = desired(asked, List.of(), asked.signingCaCert().orElse(""));
    try {
      RootCertificate root = RootCertificate.parse(first.certificate());
      return new NewCluster.Authority(
          first.key(), root.pem(), root.tlsInfo(), JoinToken.createPair(root, random));
    } catch (GeneralSecurityException e) {
      throw new AssertionError("a certificate that was written can be read", e);
    }
  }

  /**
   * The certificate of a manager that creates or restores a swarm, as PEM text.
   *
   * @param rootKey if it is empty, the root's external CAs sign
   */
  public String signFounder(
      ExternalRoot root, String rootKey, NodeKey key, Identity who, Duration lifetime) {
    try {
      return rootKey.isEmpty()
          ? external.sign(root, CaOrder.own(key, who, List.of()))
          : CertificateAuthority.of(root.pem(), rootKey, clock).sign(key.request(), who, lifetime);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the first certificate: " + e.getMessage(), e);
    }
  }

  @Override
  public void requireSigners(Cluster cluster, CaConfig asked) {
    Cluster.Bookkeeping kept = cluster.bookkeeping();
    requireSigner(cluster, asked, new Root(kept.caCertPem(), kept.caKeyPem()), "current");
    if (!kept.signerCertPem().equals(kept.caCertPem())) {
      requireSigner(cluster, asked, new Root(kept.signerCertPem(), kept.signerKeyPem()), "next");
    }
  }

  /**
   * Requires a working external CA for a root without a key. Unchanged CAs are not tested, so that
   * join tokens can be rotated while those CAs are down.
   */
  private void requireSigner(Cluster cluster, CaConfig asked, Root root, String which) {
    if (!root.key().isEmpty()) {
      return;
    }
    ExternalRoot named =
        ExternalRoot.of(root.certificate(), asked, cluster.bookkeeping().caCertPem());
    if (ClientRules.roots(cluster).contains(root)
        && named.equals(ExternalRoot.of(root.certificate(), cluster))) {
      return;
    }
    List<String> urls = named.urls().stream().filter(url -> url.matches("(?i)https:.*")).toList();
    try {
      external.sign(new ExternalRoot(named.pem(), urls, named.pem()), CaOrder.trial(cluster.id()));
    } catch (RejectedException e) {
      throw refused(
          "there must be at least one valid, reachable external CA corresponding to the %s CA certificate: %s"
              .formatted(which, e.rejection().message()));
    }
  }

  @Override
  public NextRoot next(Cluster cluster, CaConfig asked) {
    Cluster.Bookkeeping kept = cluster.bookkeeping();
    Root present = new Root(kept.caCertPem(), kept.caKeyPem());
    Root next = desired(asked, ClientRules.roots(cluster), present.certificate());
    boolean stays = next.certificate().equals(present.certificate());
    if (!stays) {
      requireSigner(cluster, asked, present, "current");
    }
    requireSigner(cluster, asked, next, stays && present.key().isEmpty() ? "current" : "desired");
    try {
      RootCertificate root = RootCertificate.parse(next.certificate());
      String crossed =
          stays || root.pem().equals(kept.signerCertPem()) ? "" : crossed(next, present, asked);
      return new NextRoot(
          new Cluster.RootRotation(
              next.key(), root.pem(), crossed, "", JoinToken.createPair(root, random)),
          root.tlsInfo());
    } catch (GeneralSecurityException e) {
      throw refused(NOT_CROSSED + e.getMessage());
    }
  }

  private String crossed(Root next, Root present, CaConfig asked) throws GeneralSecurityException {
    RootCertificate from = RootCertificate.parse(present.certificate());
    RootCertificate to = RootCertificate.parse(next.certificate());
    if (to.certificate().getPublicKey().equals(from.certificate().getPublicKey())) {
      throw refused("Cannot update to a cert with an identical key");
    }
    if (next.key().isEmpty()) {
      if (present.key().isEmpty()) {
        throw refused("rotating from one external CA to a different external CA is not supported");
      }
      return authority(present).crossSign(to);
    }
    String crossed =
        present.key().isEmpty()
            ? crossedBy(ExternalRoot.of(from.pem(), asked, from.pem()), authority(next))
            : authority(present).crossSign(to);
    tryOut(authority(next), crossed, from);
    return crossed;
  }

  private String crossedBy(ExternalRoot present, CertificateAuthority next)
      throws GeneralSecurityException {
    try {
      return external.sign(present, CaOrder.crossSigned(next));
    } catch (RejectedException e) {
      throw new RejectedException(
          new Rejection.ByStore(
              Rejection.StoreCode.INTERNAL,
              NOT_CROSSED
                  + e.rejection().message()
                  + "; it needs a profile \"CA\" that allows the extension 2.5.29.19"));
    }
  }

  private CertificateAuthority authority(Root root) throws GeneralSecurityException {
    return CertificateAuthority.of(root.certificate(), root.key(), clock);
  }

  /**
   * @param known the swarm's roots. The API never returns their keys, so a request may omit them. A
   *     root's key is dropped only if an external CA takes over
   */
  private Root desired(CaConfig asked, List<Root> known, String presentPem) {
    String pem = asked.signingCaCert().orElse("");
    if (pem.isEmpty()) {
      CertificateAuthority fresh = CertificateAuthority.create(clock);
      return new Root(fresh.root().pem(), fresh.keyPem());
    }
    X509Certificate certificate = only(pem);
    String key = asked.signingCaKey().orElse("");
    if (!key.isEmpty() || !ExternalRoot.of(pem, asked, presentPem).urls().isEmpty()) {
      return supplied(certificate, key);
    }
    return known.stream()
        .filter(held -> only(held.certificate()).equals(certificate))
        .findFirst()
        .orElseThrow(
            () ->
                refused(
                    "there must be at least one valid, reachable external CA corresponding to the desired CA certificate: without one it needs its key (--ca-key)"));
  }

  private static X509Certificate only(String pem) {
    try {
      List<X509Certificate> found = Pem.certificates(pem);
      if (found.size() > 1) {
        throw refused("the desired CA certificate cannot contain multiple certificates");
      }
      return found.get(0);
    } catch (GeneralSecurityException e) {
      throw refused(
          "could not parse the desired CA certificate: "
              + e.getMessage()
              + "; give one in PEM, with a subject such as CN=swarm-ca");
    }
  }

  private Root supplied(X509Certificate certificate, String keyPem) {
    try {
      String pem = Pem.certificate(certificate);
      require(pem.length() <= LONGEST, "it is longer than " + LONGEST + " characters");
      requireRoot(certificate);
      if (keyPem.isEmpty()) {
        return new Root(pem, "");
      }
      CertificateAuthority authority = CertificateAuthority.of(pem, keyPem, clock);
      tryOut(authority, "", authority.root());
      return new Root(pem, authority.keyPem());
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw refused("the desired CA certificate cannot be used: " + e.getMessage());
    }
  }

  private void requireRoot(X509Certificate certificate) throws GeneralSecurityException {
    boolean[] usage = certificate.getKeyUsage();
    PublicKey key = certificate.getPublicKey();
    require(
        certificate.getBasicConstraints() >= 0 && (usage == null || usage[KEY_CERT_SIGN]),
        "it may not sign certificates (it needs CA:TRUE and keyCertSign)");
    require(
        key instanceof ECPublicKey
            || key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() >= MIN_RSA_BITS,
        "its key must be ECDSA, or RSA of " + MIN_RSA_BITS + " bits or more");
    require(
        !(key instanceof ECPublicKey)
            || Keys.isCommon(new JcaX509CertificateHolder(certificate).getSubjectPublicKeyInfo()),
        "its ECDSA key must be on the named curve P-256, P-384 or P-521, and not compressed");
    require(
        certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal()),
        "it is not self-signed");
    certificate.verify(key);
    require(
        NodeCertificate.isValidAt(certificate, clock.instant()),
        "it is valid only from %s until %s"
            .formatted(
                certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant()));
  }

  /** Issues and verifies a test certificate, to find faults before a node depends on the root. */
  private static void tryOut(CertificateAuthority signer, String links, RootCertificate trusted)
      throws GeneralSecurityException {
    NodeKey key = NodeKey.generate();
    NodeCertificate.of(
        key.pem(), signer.sign(key.request(), NOBODY, Duration.ZERO) + links, trusted.pem());
  }

  static void require(boolean holds, String otherwise) throws GeneralSecurityException {
    if (!holds) {
      throw new GeneralSecurityException(otherwise);
    }
  }

  private static RejectedException refused(String why) {
    return new RejectedException(Rejection.invalidArgument(why));
  }
}
