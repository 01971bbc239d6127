package dev.waggle.manager.adapter.security;

import dev.waggle.model.spec.Role;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;

/**
 * The swarm's built-in certificate authority. Its key is stored only in the replicated, encrypted
 * state, from which every manager can create an instance. Immutable.
 */
public final class CertificateAuthority {
  public static final Duration ROOT_LIFETIME = Duration.ofDays(20 * 365);

  /** Certificates are backdated by this much, so that nodes with slow clocks accept them. */
  public static final Duration BACK_DATED = Duration.ofHours(24);

  private static final String ROOT_NAME = "swarm-ca";
  private static final int SERIAL_BITS = 159;

  /** The expiry date that RFC 5280 defines for a certificate that never expires. */
  private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

  private final RootCertificate root;
  private final PrivateKey key;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();

  private CertificateAuthority(RootCertificate root, PrivateKey key, InstantSource clock) {
    this.root = root;
    this.key = key;
    this.clock = clock;
  }

  /** A new root: ECDSA P-256, CN {@code swarm-ca}. */
  public static CertificateAuthority create(InstantSource clock) {
    KeyPair pair = NodeKey.newPair();
    X500Name name =
        new X500NameBuilder(SubjectStyle.INSTANCE).addRDN(BCStyle.CN, ROOT_NAME).build();
    Instant now = clock.instant();
    try {
      X509v3CertificateBuilder certificate =
          builder(name, name, now.plus(ROOT_LIFETIME), now, pair.getPublic(), new SecureRandom())
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
              .addExtension(
                  Extension.subjectKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
      String pem = Pem.certificate(signed(certificate, pair.getPrivate()));
      return new CertificateAuthority(RootCertificate.parse(pem), pair.getPrivate(), clock);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot create the swarm's root certificate", e);
    }
  }

  /**
   * Loads the authority from the PEM texts in the replicated state.
   *
   * @throws GeneralSecurityException if a text is malformed, or key and certificate do not match
   */
  public static CertificateAuthority of(String rootPem, String keyPem, InstantSource clock)
      throws GeneralSecurityException {
    RootCertificate root = RootCertificate.parse(rootPem);
    PrivateKey key = Pem.privateKey(keyPem);
    if (!Keys.isPair(key, root.certificate().getPublicKey())) {
      throw new GeneralSecurityException("the signing key does not match the root certificate");
    }
    return new CertificateAuthority(root, key, clock);
  }

  public RootCertificate root() {
    return root;
  }

  /** The signing key as PKCS #8 PEM text. A secret that goes into the encrypted state only. */
  public String keyPem() {
    return Pem.privateKey(key);
  }

  /**
   * Issues a node certificate, valid from {@link #BACK_DATED} ago until {@code lifetime} from now.
   * It may outlive the root: nodes trust the root's key, so that the swarm survives the root's
   * expiry. Only the key is taken from the request.
   *
   * @return PEM text
   * @throws GeneralSecurityException unless the request is signed and for an ECDSA P-256 key
   */
  public String sign(String requestPem, Identity identity, Duration lifetime)
      throws GeneralSecurityException {
    PublicKey requested = verifiedKey(Pem.request(requestPem));
    Instant now = clock.instant();
    try {
      return Pem.certificate(
          signed(nodeCertificate(identity, requested, now, now.plus(lifetime)), key));
    } catch (IOException e) {
      throw new GeneralSecurityException(
          "cannot encode the certificate of " + identity.nodeId(), e);
    }
  }

  /**
   * Cross-signs another root, and returns PEM text. The result is valid at any time, because the
   * validity period of the root that it represents is ignored, too.
   */
  String crossSign(RootCertificate other) throws GeneralSecurityException {
    try {
      X509v3CertificateBuilder certificate =
          builder(
                  root.name(),
                  other.name(),
                  NEVER,
                  Instant.EPOCH.plus(BACK_DATED),
                  other.certificate().getPublicKey(),
                  random)
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
              .addExtension(
                  Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(other.keyId()))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new AuthorityKeyIdentifier(root.keyId()));
      return Pem.certificate(signed(certificate, key));
    } catch (IOException e) {
      throw new GeneralSecurityException("cannot encode the cross-signed " + other, e);
    }
  }

  private X509v3CertificateBuilder nodeCertificate(
      Identity identity, PublicKey requested, Instant now, Instant end)
      throws GeneralSecurityException, IOException {
    JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
    return builder(root.name(), identity.subject(), end, now, requested, random)
        .addExtension(
            Extension.keyUsage,
            true,
            new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment))
        .addExtension(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(
                new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}))
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
        .addExtension(
            Extension.subjectKeyIdentifier, false, extensions.createSubjectKeyIdentifier(requested))
        .addExtension(
            Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(root.keyId()))
        .addExtension(Extension.subjectAlternativeName, false, names(identity));
  }

  /** The DNS names of a node certificate, as in Docker: role, node, and for a manager the CA. */
  static List<String> hosts(Identity identity) {
    String unit = Identity.organizationalUnit(identity.role());
    String node = identity.nodeId().value();
    return identity.role() == Role.MANAGER ? List.of(unit, node, ROOT_NAME) : List.of(unit, node);
  }

  private static GeneralNames names(Identity identity) {
    return new GeneralNames(
        hosts(identity).stream()
            .map(host -> new GeneralName(GeneralName.dNSName, host))
            .toArray(GeneralName[]::new));
  }

  /** The signature over the request proves that the requester has the private key. */
  static PublicKey verifiedKey(PKCS10CertificationRequest request) throws GeneralSecurityException {
    try {
      PublicKey requested = new JcaPKCS10CertificationRequest(request).getPublicKey();
      if (!Keys.isP256(requested)) {
        throw new GeneralSecurityException("a node's key must be ECDSA P-256");
      }
      if (!request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(requested))) {
        throw new GeneralSecurityException("the certificate request is not signed by its own key");
      }
      return requested;
    } catch (OperatorCreationException | PKCSException | NoSuchAlgorithmException e) {
      throw new GeneralSecurityException("the certificate request cannot be checked", e);
    }
  }

  static X509v3CertificateBuilder builder(
      X500Name issuer,
      X500Name subject,
      Instant end,
      Instant now,
      PublicKey publicKey,
      SecureRandom random) {
    return new JcaX509v3CertificateBuilder(
        issuer,
        new BigInteger(SERIAL_BITS, random).setBit(0),
        Date.from(now.minus(BACK_DATED).truncatedTo(ChronoUnit.SECONDS)),
        Date.from(end.truncatedTo(ChronoUnit.SECONDS)),
        subject,
        publicKey);
  }

  static X509Certificate signed(X509v3CertificateBuilder certificate, PrivateKey signer)
      throws CertificateException {
    return new JcaX509CertificateConverter().getCertificate(certificate.build(Keys.signer(signer)));
  }

  @Override
  public String toString() {
    return "CertificateAuthority[" + root + ", key ***]";
  }
}
