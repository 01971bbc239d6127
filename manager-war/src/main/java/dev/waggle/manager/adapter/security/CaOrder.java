package dev.waggle.manager.adapter.security;

import static dev.waggle.manager.adapter.security.Roots.require;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.RemoteClient;
import dev.waggle.model.spec.Role;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/** A signing request for an external CA, and the checks of the certificate that it returns. */
public final class CaOrder {
  /** If a cross-signed root expires during its rotation, the nodes no longer accept each other. */
  private static final Duration MIN_CROSS_SIGNED_LIFETIME = Duration.ofDays(7);

  private static final String CA_TRUE = "30030101ff";

  private final Map<String, Object> body;
  private final PublicKey key;
  private final Check check;

  private interface Check {
    void accept(X509Certificate signed, Instant now) throws GeneralSecurityException;
  }

  private CaOrder(Map<String, Object> body, PublicKey key, Check check) {
    this.body = body;
    this.key = key;
    this.check = check;
  }

  /**
   * @throws GeneralSecurityException if the request is unusable
   */
  public static CaOrder node(String request, Identity identity) throws GeneralSecurityException {
    requireKeyOnly(request);
    return node(request, identity, List.of());
  }

  private static void requireKeyOnly(String request) throws GeneralSecurityException {
    PKCS10CertificationRequest parsed = Pem.request(request);
    // The CA may copy subject and extensions, and a requester must not choose its names or rights.
    require(
        parsed.getSubject().getRDNs().length == 0 && parsed.getAttributes().length == 0,
        "it must have no subject and no extensions");
  }

  /** Creates an order for a locally generated key, whose request needs no validation. */
  public static CaOrder forOwnKey(NodeKey key, Identity identity, List<String> hosts) {
    try {
      return node(key.request(), identity, hosts);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this node's own certificate request is unusable", e);
    }
  }

  /** Creates an order that tests a CA. It names no real node, and its key is discarded. */
  static CaOrder forProbe(ClusterId cluster) {
    return forOwnKey(
        NodeKey.generate(),
        new Identity(new NodeId("0".repeat(25)), Role.WORKER, cluster),
        List.of());
  }

  private static CaOrder node(String request, Identity identity, List<String> extraHosts)
      throws GeneralSecurityException {
    List<String> hosts =
        Stream.concat(
                CertificateAuthority.hosts(identity).stream(),
                extraHosts.stream().filter(ClusterPortTls::isHost))
            .distinct()
            .toList();
    return leaf(
        request,
        new Subject(
            identity.nodeId().value(),
            Identity.organizationalUnit(identity.role()),
            identity.clusterId().value()),
        hosts,
        List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth));
  }

  /**
   * @throws GeneralSecurityException if the request is unusable, or for another key
   */
  public static CaOrder client(String request, PublicKey key, String name, ClusterId cluster)
      throws GeneralSecurityException {
    requireKeyOnly(request);
    // With a subject alternative name present, no program treats the client's CN as a host name.
    CaOrder order =
        leaf(
            request,
            new Subject(name, RemoteClient.UNIT, cluster.value()),
            List.of(RemoteClient.UNIT),
            List.of(KeyPurposeId.id_kp_clientAuth));
    require(order.isFor(key), "it is for another key");
    return order;
  }

  private record Subject(String name, String unit, String organization) {
    boolean matches(X500Name actual) {
      return has(actual, BCStyle.CN, name)
          && has(actual, BCStyle.OU, unit)
          && has(actual, BCStyle.O, organization);
    }

    private static boolean has(X500Name actual, ASN1ObjectIdentifier type, String value) {
      RDN[] found = actual.getRDNs(type);
      return found.length == 1
          && !found[0].isMultiValued()
          && found[0].getFirst().getValue().toString().equals(value);
    }
  }

  private static CaOrder leaf(
      String request, Subject subject, List<String> hosts, List<KeyPurposeId> uses)
      throws GeneralSecurityException {
    PKCS10CertificationRequest parsed = Pem.request(request);
    return new CaOrder(
        Map.of(
            "certificate_request",
            text(parsed),
            "hosts",
            hosts,
            "subject",
            Map.of(
                "CN",
                subject.name(),
                "names",
                List.of(Map.of("OU", subject.unit(), "O", subject.organization())))),
        CertificateAuthority.verifiedKey(parsed),
        (signed, _) -> {
          JcaX509CertificateHolder parts = new JcaX509CertificateHolder(signed);
          require(
              subject.matches(parts.getSubject()), "it has another subject: " + parts.getSubject());
          require(signed.getBasicConstraints() < 0, "it is a CA certificate");
          requireUses(signed, uses);
          GeneralNames names =
              GeneralNames.fromExtensions(parts.getExtensions(), Extension.subjectAlternativeName);
          for (String host : hosts) {
            require(
                names != null && List.of(names.getNames()).contains(ClusterPortTls.name(host)),
                "it lacks the host " + host);
          }
        });
  }

  private static void requireUses(X509Certificate signed, List<KeyPurposeId> uses)
      throws GeneralSecurityException {
    List<String> allowed = signed.getExtendedKeyUsage();
    boolean[] usage = signed.getKeyUsage();
    require(
        (usage == null || usage[0])
            && (allowed == null || uses.stream().allMatch(use -> allowed.contains(use.getId()))),
        "the CA's default profile needs the usages signing, server auth and client auth");
  }

  /** Creates an order to cross-sign the next root, with the CFSSL profile that Docker uses. */
  static CaOrder crossSigned(CertificateAuthority next) throws GeneralSecurityException {
    X509Certificate root = next.root().certificate();
    String request =
        text(
            new JcaPKCS10CertificationRequestBuilder(next.root().name(), root.getPublicKey())
                .build(Keys.signer(Pem.privateKey(next.keyPem()))));
    return new CaOrder(
        Map.of(
            "certificate_request",
            request,
            "profile",
            "CA",
            "extensions",
            List.of(
                Map.of(
                    "id", Extension.basicConstraints.getId(), "critical", true, "value", CA_TRUE))),
        root.getPublicKey(),
        (signed, now) -> {
          require(
              signed.getSubjectX500Principal().equals(root.getSubjectX500Principal()),
              "it has another subject: " + signed.getSubjectX500Principal());
          require(signed.getBasicConstraints() >= 0, "it is no CA certificate");
          require(
              NodeCertificate.isValidAt(signed, now.plus(MIN_CROSS_SIGNED_LIFETIME)),
              "it expires within " + MIN_CROSS_SIGNED_LIFETIME.toDays() + " days");
        });
  }

  /** The request body for CFSSL's {@code sign} endpoint. */
  Map<String, Object> body() {
    return body;
  }

  /**
   * Validates the first certificate of the CA's answer, and returns it as PEM text.
   *
   * @throws GeneralSecurityException if the certificate does not match the order
   */
  String validate(String answer, RootCertificate root, Instant now)
      throws GeneralSecurityException {
    X509Certificate signed = Pem.certificates(answer).getFirst();
    String pem = Pem.certificate(signed);
    require(isFor(signed.getPublicKey()), "it is for another key");
    require(root.isRootOf(List.of(signed)), "it does not verify against the root " + root.name());
    require(
        NodeCertificate.isValidAt(signed, now),
        "it is valid only from %s until %s, so compare the clocks"
            .formatted(signed.getNotBefore().toInstant(), signed.getNotAfter().toInstant()));
    require(
        pem.length() <= Roots.MAX_PEM_LENGTH,
        "it is longer than " + Roots.MAX_PEM_LENGTH + " characters");
    check.accept(signed, now);
    return pem;
  }

  private boolean isFor(PublicKey other) {
    return Arrays.equals(key.getEncoded(), other.getEncoded());
  }

  /** Re-encodes the request, so that the CA reads exactly what was validated here. */
  private static String text(PKCS10CertificationRequest request) throws GeneralSecurityException {
    try {
      return Pem.request(request);
    } catch (IOException e) {
      throw new GeneralSecurityException("cannot encode the request", e);
    }
  }
}
