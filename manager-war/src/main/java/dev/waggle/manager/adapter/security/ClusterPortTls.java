package dev.waggle.manager.adapter.security;

import dev.waggle.manager.core.membership.cluster.ClientRules;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * The TLS setup of a manager's cluster port, for nodes and clients. Clients verify the server's
 * host name, which a node certificate lacks. So the manager re-signs its certificate with host
 * names added. Key, subject, dates and issuer stay, so nodes of any version see no difference. A
 * worker cannot do this, since it lacks the root's key.
 *
 * @param own the manager's certificate. If the root has no key, it already has the host names: see
 *     {@link NamedCertificate}
 * @param hosts names and addresses; those that fail {@link #isHost} are ignored
 */
public record ClusterPortTls(
    NodeCertificate own, List<ClientRules.Root> roots, List<String> hosts) {
  private static final Pattern DNS_NAME =
      Pattern.compile("(\\w[\\w-]{0,62}\\.)*(?!\\d+$)\\w[\\w-]{0,62}");
  private static final int LONGEST_NAME = 253;

  /** Whether the text is an IP address or a DNS name, without a port or a wildcard. */
  public static boolean isHost(String text) {
    return text.length() <= LONGEST_NAME
        && (IPAddress.isValid(text) || DNS_NAME.matcher(text).matches());
  }

  /**
   * Returns a server context that accepts the swarm's node and client certificates, even expired
   * ones. The gate decides what each certificate may access.
   *
   * @throws GeneralSecurityException if none of the roots has signed the manager's certificate
   */
  public SSLContext context(InstantSource clock) throws GeneralSecurityException {
    return new ReloadableTls(withHostNames(), clock)
        .clusterPortContext(peerCert ->
            ClientCertificates.isClientCertificate(peerCert)
                && ClientCertificates.signer(peerCert, roots).isPresent());
  }

  NodeCertificate withHostNames() throws GeneralSecurityException {
    X509Certificate leaf = own.chain().getFirst();
    ClientRules.Root root =
        ClientCertificates.signer(leaf, roots)
            .orElseThrow(() ->
                new GeneralSecurityException(
                    "this node's certificate was not issued by the swarm's root CA"));
    if (root.key().isEmpty()) {
      return own;
    }
    try {
      X509CertificateHolder original = new X509CertificateHolder(leaf.getEncoded());
      X509v3CertificateBuilder next =
          CertificateAuthority.builder(
              original.getIssuer(),
              original.getSubject(),
              own.validUntil(),
              own.validFrom().plus(CertificateAuthority.BACK_DATED),
              leaf.getPublicKey(),
              new SecureRandom());
      for (ASN1ObjectIdentifier extension : original.getExtensions().getExtensionOIDs()) {
        next.addExtension(original.getExtension(extension));
      }
      next.replaceExtension(Extension.subjectAlternativeName, false, names(original));
      return own.withLeaf(CertificateAuthority.signed(next, Pem.privateKey(root.key())));
    } catch (IOException | IllegalArgumentException e) {
      throw new GeneralSecurityException(
          "cannot encode the host names of this node's certificate", e);
    }
  }

  private GeneralNames names(X509CertificateHolder original) {
    GeneralName[] before =
        GeneralNames.fromExtensions(original.getExtensions(), Extension.subjectAlternativeName)
            .getNames();
    Stream<GeneralName> added =
        hosts.stream().filter(ClusterPortTls::isHost).map(ClusterPortTls::name);
    return new GeneralNames(
        Stream.concat(Stream.of(before), added).distinct().toArray(GeneralName[]::new));
  }

  static GeneralName name(String host) {
    return new GeneralName(
        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }
}
