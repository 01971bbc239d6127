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

/** A certificate to ask of an external CA, and the check that its answer is just that. */
public final class CaOrder {
  /** If a cross-signed root expires during its rotation, the nodes no longer accept each other. */
  private static final Duration SHORTEST_LINK = Duration.ofDays(7);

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
  public static CaOrder node(String request, Identity who) throws GeneralSecurityException {
    requirePlain(request);
    return node(request, who, List.of());
  }

  private static void requirePlain(String request) throws GeneralSecurityException {
    PKCS10CertificationRequest parsed = Pem.request(request);
    // The CA may copy them, and a node or client must not choose its names or rights.
    require(
        parsed.getSubject().getRDNs().length == 0 && parsed.getAttributes().length == 0,
        "it must have no subject and no extensions");
  }

  /** For a key that the caller has generated, and so a request that needs no check. */
  public static CaOrder own(NodeKey key, Identity who, List<String> hosts) {
    try {
      return node(key.request(), who, hosts);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this node's own certificate request is unusable", e);
    }
  }

  /** Shows whether a CA works. It names no node, and its key is dropped. */
  static CaOrder trial(ClusterId cluster) {
    return own(
        NodeKey.generate(),
        new Identity(new NodeId("0".repeat(25)), Role.WORKER, cluster),
        List.of());
  }

  private static CaOrder node(String request, Identity who, List<String> further)
      throws GeneralSecurityException {
    List<String> hosts =
        Stream.concat(
                CertificateAuthority.hosts(who).stream(),
                further.stream().filter(ClusterPortTls::isHost))
            .distinct()
            .toList();
    return leaf(
        request,
        new Subject(
            who.nodeId().value(), Identity.organizationalUnit(who.role()), who.clusterId().value()),
        hosts,
        List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth));
  }

  /**
   * @throws GeneralSecurityException if the request is unusable, or for another key
   */
  public static CaOrder client(String request, PublicKey key, String name, ClusterId cluster)
      throws GeneralSecurityException {
    requirePlain(request);
    // With a host in it, no program takes the client's name for a server's.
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
    boolean isOf(X500Name shown) {
      return has(shown, BCStyle.CN, name)
          && has(shown, BCStyle.OU, unit)
          && has(shown, BCStyle.O, organization);
    }

    private static boolean has(X500Name shown, ASN1ObjectIdentifier type, String value) {
      RDN[] found = shown.getRDNs(type);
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
        (signed, now) -> {
          JcaX509CertificateHolder parts = new JcaX509CertificateHolder(signed);
          require(
              subject.isOf(parts.getSubject()), "it has another subject: " + parts.getSubject());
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

  /** The name and key of the next root, by the profile that Docker asks for. */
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
              NodeCertificate.isValidAt(signed, now.plus(SHORTEST_LINK)),
              "it expires within " + SHORTEST_LINK.toDays() + " days");
        });
  }

  /** Of CFSSL's {@code sign}. */
  Map<String, Object> body() {
    return body;
  }

  /**
   * The answer's first certificate, as PEM text.
   *
   * @throws GeneralSecurityException if it is not what was ordered
   */
  String checked(String answer, RootCertificate root, Instant now) throws GeneralSecurityException {
    X509Certificate signed = Pem.certificates(answer).get(0);
    String pem = Pem.certificate(signed);
    require(isFor(signed.getPublicKey()), "it is for another key");
    require(root.isRootOf(List.of(signed)), "it does not verify against the root " + root.name());
    require(
        NodeCertificate.isValidAt(signed, now),
        "it is valid only from %s until %s, so compare the clocks"
            .formatted(signed.getNotBefore().toInstant(), signed.getNotAfter().toInstant()));
    require(pem.length() <= Roots.LONGEST, "it is longer than " + Roots.LONGEST + " characters");
    check.accept(signed, now);
    return pem;
  }

  private boolean isFor(PublicKey other) {
    return Arrays.equals(key.getEncoded(), other.getEncoded());
  }

  /** Encoded anew, so that the CA reads just what was checked here. */
  private static String text(PKCS10CertificationRequest request) throws GeneralSecurityException {
    try {
      return Pem.request(request);
    } catch (IOException e) {
      throw new GeneralSecurityException("cannot encode the request", e);
    }
  }
}
