package dev.waggle.manager.adapter.security;

import dev.waggle.manager.core.cluster.RootMaker;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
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
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;

/** Makes a swarm's roots, and checks those that an operator brings along. Thread-safe. */
public final class Roots implements RootMaker {
  /** In characters. Each node reports the root, and its object keeps it. */
  private static final int LONGEST = 8_000;

  private static final int LEAST_RSA_BITS = 2_048;
  private static final int KEY_CERT_SIGN = 5;
  private static final Identity NOBODY =
      new Identity(new NodeId("0".repeat(25)), Role.WORKER, new ClusterId("0".repeat(25)));

  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();

  public Roots(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * The authority of a new swarm: the one that the settings bring along, or else a new one.
   *
   * @throws RejectedException 400 if what they bring is unusable
   */
  public CertificateAuthority first(CaConfig asked) {
    return authority(asked, List.of());
  }

  @Override
  public NextRoot next(Cluster.Bookkeeping kept, CaConfig asked) {
    try {
      CertificateAuthority present =
          CertificateAuthority.of(kept.caCertPem(), kept.caKeyPem(), clock);
      CertificateAuthority signer =
          CertificateAuthority.of(kept.signerCertPem(), kept.signerKeyPem(), clock);
      CertificateAuthority next = authority(asked, List.of(present, signer));
      RootCertificate root = next.root();
      String crossed = root.equals(present.root()) ? "" : crossed(next, present);
      return new NextRoot(
          new Cluster.RootRotation(
              next.keyPem(), root.pem(), crossed, "", JoinToken.createPair(root, random)),
          root.tlsInfo());
    } catch (GeneralSecurityException e) {
      throw refused(
          "unable to generate a cross-signed certificate for root rotation: " + e.getMessage());
    }
  }

  private static String crossed(CertificateAuthority next, CertificateAuthority present)
      throws GeneralSecurityException {
    if (next.root()
        .certificate()
        .getPublicKey()
        .equals(present.root().certificate().getPublicKey())) {
      throw refused("Cannot update to a cert with an identical key");
    }
    String crossed = present.crossSign(next.root());
    tryOut(next, crossed, present.root());
    return crossed;
  }

  /**
   * @param known those that the swarm has: no answer shows their keys, so none need be sent
   */
  private CertificateAuthority authority(CaConfig asked, List<CertificateAuthority> known) {
    String pem = asked.signingCaCert().orElse("");
    if (pem.isEmpty()) {
      return CertificateAuthority.create(clock);
    }
    X509Certificate certificate = only(pem);
    String key = asked.signingCaKey().orElse("");
    if (!key.isEmpty()) {
      return brought(certificate, key);
    }
    return known.stream()
        .filter(held -> held.root().certificate().equals(certificate))
        .findFirst()
        .orElseThrow(
            () ->
                refused(
                    "the desired CA certificate needs its key (--ca-key): external certificate authorities are not supported"));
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

  private CertificateAuthority brought(X509Certificate certificate, String keyPem) {
    try {
      String pem = Pem.certificate(certificate);
      require(pem.length() <= LONGEST, "it is longer than " + LONGEST + " characters");
      requireRoot(certificate);
      CertificateAuthority authority = CertificateAuthority.of(pem, keyPem, clock);
      tryOut(authority, "", authority.root());
      return authority;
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
            || key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() >= LEAST_RSA_BITS,
        "its key must be ECDSA, or RSA of " + LEAST_RSA_BITS + " bits or more");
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

  /** Whatever else nodes would refuse is found here, before one of them depends on it. */
  private static void tryOut(CertificateAuthority signer, String links, RootCertificate trusted)
      throws GeneralSecurityException {
    NodeKey key = NodeKey.generate();
    NodeCertificate.of(
        key.pem(), signer.sign(key.request(), NOBODY, Duration.ZERO) + links, trusted.pem());
  }

  private static void require(boolean holds, String otherwise) throws GeneralSecurityException {
    if (!holds) {
      throw new GeneralSecurityException(otherwise);
    }
  }

  private static RejectedException refused(String why) {
    return new RejectedException(Rejection.invalidArgument(why));
  }
}
