package dev.waggle.manager.adapter.security;

import dev.waggle.manager.core.membership.cluster.ClientRules;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.object.RemoteClient;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;

/** Issues and recognizes client certificates, which are not valid for servers or nodes. */
public final class ClientCertificates {
  private ClientCertificates() {}

  /** Parses a base64 public key. Returns empty unless it is an ECDSA P-256 key. */
  public static Optional<PublicKey> key(String text) {
    try {
      PublicKey key =
          KeyFactory.getInstance("EC")
              .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(text)));
      return Optional.of(key).filter(Keys::isP256);
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Issues the client's certificate, as PEM text. */
  public static String sign(
      RemoteClient client, PublicKey key, ClusterId cluster, ClientRules.Root root) {
    X500Name subject =
        new X500NameBuilder()
            .addRDN(BCStyle.O, cluster.value())
            .addRDN(BCStyle.OU, RemoteClient.UNIT)
            .addRDN(BCStyle.CN, client.name())
            .build();
    try {
      X500Name issuer = subject(RootCertificate.parse(root.certificate()).certificate());
      X509v3CertificateBuilder certificate =
          CertificateAuthority.builder(
                  issuer, subject, client.expiresAt(), client.createdAt(), key, new SecureRandom())
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(
                  Extension.extendedKeyUsage,
                  false,
                  new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      return Pem.certificate(CertificateAuthority.signed(certificate, Pem.privateKey(root.key())));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot sign the certificate of client " + client.name(), e);
    }
  }

  /** Whether the certificate's only OU is that of clients. The signature is not checked. */
  static boolean isClientCertificate(X509Certificate certificate) {
    RDN[] units = subject(certificate).getRDNs(BCStyle.OU);
    return units.length == 1
        && !units[0].isMultiValued()
        && IETFUtils.valueToString(units[0].getFirst().getValue()).equals(RemoteClient.UNIT);
  }

  /** Returns the root that signed the certificate, ignoring validity periods. */
  static Optional<ClientRules.Root> signer(
      X509Certificate certificate, List<ClientRules.Root> roots) {
    return roots.stream().filter(root -> hasSigned(root, certificate)).findFirst();
  }

  private static boolean hasSigned(ClientRules.Root root, X509Certificate certificate) {
    try {
      certificate.verify(RootCertificate.parse(root.certificate()).certificate().getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  private static X500Name subject(X509Certificate certificate) {
    return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
  }
}
