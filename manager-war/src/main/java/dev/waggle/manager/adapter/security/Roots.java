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
  static final int MAX_PEM_LENGTH = 8_000;

  private static final int MIN_RSA_BITS = 2_048;
  private static final int KEY_CERT_SIGN = 5;
  private static final String CROSS_SIGN_ERROR =
      "unable to generate a cross-signed certificate for root rotation: ";
  private static final Identity TEST_IDENTITY =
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
  public NewCluster.Authority initialRoot(CaConfig config) {
    Root first = desired(config, List.of(), config.signingCaCert().orElse(""));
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
  public String signFirstManager(
      ExternalRoot root, String rootKey, NodeKey key, Identity identity, Duration lifetime) {
    try {
      return rootKey.isEmpty()
          ? external.sign(root, CaOrder.forOwnKey(key, identity, List.of()))
          : CertificateAuthority.of(root.pem(), rootKey, clock)
              .sign(key.request(), identity, lifetime);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the first certificate: " + e.getMessage(), e);
    }
  }

  @Override
  public void requireSigners(Cluster cluster, CaConfig config) {
    Cluster.Bookkeeping stored = cluster.bookkeeping();
    requireSigner(cluster, config, new Root(stored.caCertPem(), stored.caKeyPem()), "current");
    if (!stored.signerCertPem().equals(stored.caCertPem())) {
      requireSigner(
          cluster, config, new Root(stored.signerCertPem(), stored.signerKeyPem()), "next");
    }
  }

  /**
   * Requires a working external CA for a root without a key. Unchanged CAs are not tested, so that
   * join tokens can be rotated while those CAs are down.
   */
  private void requireSigner(Cluster cluster, CaConfig config, Root root, String which) {
    if (!root.key().isEmpty()) {
      return;
    }
    ExternalRoot externalRoot =
        ExternalRoot.of(root.certificate(), config, cluster.bookkeeping().caCertPem());
    if (ClientRules.roots(cluster).contains(root)
        && externalRoot.equals(ExternalRoot.of(root.certificate(), cluster))) {
      return;
    }
    List<String> urls =
        externalRoot.urls().stream().filter(url -> url.matches("(?i)https:.*")).toList();
    try {
      external.sign(
          new ExternalRoot(externalRoot.pem(), urls, externalRoot.pem()),
          CaOrder.forProbe(cluster.id()));
    } catch (RejectedException e) {
      throw refused(
          "there must be at least one valid, reachable external CA corresponding to the %s CA certificate: %s"
              .formatted(which, e.rejection().message()));
    }
  }

  @Override
  public NextRoot next(Cluster cluster, CaConfig config) {
    Cluster.Bookkeeping stored = cluster.bookkeeping();
    Root current = new Root(stored.caCertPem(), stored.caKeyPem());
    Root next = desired(config, ClientRules.roots(cluster), current.certificate());
    boolean sameRoot = next.certificate().equals(current.certificate());
    if (!sameRoot) {
      requireSigner(cluster, config, current, "current");
    }
    requireSigner(
        cluster, config, next, sameRoot && current.key().isEmpty() ? "current" : "desired");
    try {
      RootCertificate root = RootCertificate.parse(next.certificate());
      String crossSigned =
          sameRoot || root.pem().equals(stored.signerCertPem())
              ? ""
              : crossSign(next, current, config);
      return new NextRoot(
          new Cluster.RootRotation(
              next.key(), root.pem(), crossSigned, "", JoinToken.createPair(root, random)),
          root.tlsInfo());
    } catch (GeneralSecurityException e) {
      throw refused(CROSS_SIGN_ERROR + e.getMessage());
    }
  }

  private String crossSign(Root next, Root current, CaConfig config)
      throws GeneralSecurityException {
    RootCertificate from = RootCertificate.parse(current.certificate());
    RootCertificate to = RootCertificate.parse(next.certificate());
    if (to.certificate().getPublicKey().equals(from.certificate().getPublicKey())) {
      throw refused("Cannot update to a cert with an identical key");
    }
    if (next.key().isEmpty()) {
      if (current.key().isEmpty()) {
        throw refused("rotating from one external CA to a different external CA is not supported");
      }
      return authority(current).crossSign(to);
    }
    String crossSigned =
        current.key().isEmpty()
            ? crossSignExternally(ExternalRoot.of(from.pem(), config, from.pem()), authority(next))
            : authority(current).crossSign(to);
    testSigning(authority(next), crossSigned, from);
    return crossSigned;
  }

  private String crossSignExternally(ExternalRoot current, CertificateAuthority next)
      throws GeneralSecurityException {
    try {
      return external.sign(current, CaOrder.crossSigned(next));
    } catch (RejectedException e) {
      throw new RejectedException(
          new Rejection.ByStore(
              Rejection.StoreCode.INTERNAL,
              CROSS_SIGN_ERROR
                  + e.rejection().message()
                  + "; it needs a profile \"CA\" that allows the extension 2.5.29.19"));
    }
  }

  private CertificateAuthority authority(Root root) throws GeneralSecurityException {
    return CertificateAuthority.of(root.certificate(), root.key(), clock);
  }

  /**
   * @param existing the swarm's roots. The API never returns their keys, so a request may omit
   *     them. A root's key is dropped only if an external CA takes over
   */
  private Root desired(CaConfig config, List<Root> existing, String currentPem) {
    String pem = config.signingCaCert().orElse("");
    if (pem.isEmpty()) {
      CertificateAuthority fresh = CertificateAuthority.create(clock);
      return new Root(fresh.root().pem(), fresh.keyPem());
    }
    X509Certificate certificate = parseSingle(pem);
    String key = config.signingCaKey().orElse("");
    if (!key.isEmpty() || !ExternalRoot.of(pem, config, currentPem).urls().isEmpty()) {
      return validateSupplied(certificate, key);
    }
    return existing.stream()
        .filter(root -> parseSingle(root.certificate()).equals(certificate))
        .findFirst()
        .orElseThrow(() ->
            refused(
                "there must be at least one valid, reachable external CA corresponding to the desired CA certificate: without one it needs its key (--ca-key)"));
  }

  private static X509Certificate parseSingle(String pem) {
    try {
      List<X509Certificate> found = Pem.certificates(pem);
      if (found.size() > 1) {
        throw refused("the desired CA certificate cannot contain multiple certificates");
      }
      return found.getFirst();
    } catch (GeneralSecurityException e) {
      throw refused(
          "could not parse the desired CA certificate: "
              + e.getMessage()
              + "; give one in PEM, with a subject such as CN=swarm-ca");
    }
  }

  private Root validateSupplied(X509Certificate certificate, String keyPem) {
    try {
      String pem = Pem.certificate(certificate);
      require(
          pem.length() <= MAX_PEM_LENGTH, "it is longer than " + MAX_PEM_LENGTH + " characters");
      requireRoot(certificate);
      if (keyPem.isEmpty()) {
        return new Root(pem, "");
      }
      CertificateAuthority authority = CertificateAuthority.of(pem, keyPem, clock);
      testSigning(authority, "", authority.root());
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
            || Keys.isPortable(new JcaX509CertificateHolder(certificate).getSubjectPublicKeyInfo()),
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
  private static void testSigning(
      CertificateAuthority signer, String intermediates, RootCertificate trusted)
      throws GeneralSecurityException {
    NodeKey key = NodeKey.generate();
    NodeCertificate.of(
        key.pem(),
        signer.sign(key.request(), TEST_IDENTITY, Duration.ZERO) + intermediates,
        trusted.pem());
  }

  static void require(boolean condition, String message) throws GeneralSecurityException {
    if (!condition) {
      throw new GeneralSecurityException(message);
    }
  }

  private static RejectedException refused(String why) {
    return new RejectedException(Rejection.invalidArgument(why));
  }
}
