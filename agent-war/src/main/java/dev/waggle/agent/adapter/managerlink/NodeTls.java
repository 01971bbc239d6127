package dev.waggle.agent.adapter.managerlink;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.node.NodeProof;
import dev.waggle.protocol.NodeCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** Mutual TLS 1.3 with this node's certificate; the other side must be a manager of the swarm. */
public final class NodeTls {
  static final String PROTOCOL = "TLSv1.3";

  private static final char[] NO_PASSWORD = {};

  private final SSLContext context;
  private final TlsInfo tlsInfo;
  private final PrivateKey key;

  private NodeTls(SSLContext context, TlsInfo tlsInfo, PrivateKey key) {
    this.key = key;
    this.context = context;
    this.tlsInfo = tlsInfo;
  }

  /**
   * Loads the node's certificate, key and root certificates.
   *
   * @throws ManagerFailure.Refused if they do not fit together or cannot be read
   */
  public static NodeTls of(NodeCredentials credentials, ClusterId cluster) {
    try {
      List<X509Certificate> chain = certificates(credentials.certificate());
      List<X509Certificate> roots = certificates(credentials.root());
      PrivateKey key = key(credentials.key(), chain.get(0).getPublicKey().getAlgorithm());
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry("node", key, NO_PASSWORD, chain.toArray(Certificate[]::new));
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, NO_PASSWORD);
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(
          keys.getKeyManagers(), new TrustManager[] {new ManagersOnly(roots, cluster)}, null);
      X509Certificate issuer = chain.size() > 1 ? chain.get(1) : roots.getFirst();
      return new NodeTls(context, tlsInfo(credentials.root(), issuer), key);
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new ManagerFailure.Refused("this node's certificate is unusable: " + e.getMessage());
    }
  }

  SSLContext context() {
    return context;
  }

  /** The client's side of TLS on a connected socket. */
  Socket secure(Socket plain) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(
                    plain, plain.getInetAddress().getHostAddress(), plain.getPort(), true);
    socket.setEnabledProtocols(new String[] {PROTOCOL});
    return socket;
  }

  /** Returns a {@link NodeProof} by this node's key; empty for a kind of key that makes none. */
  public Optional<String> proof(NodeId node) {
    try {
      return Optional.of(NodeProof.sign(node, key));
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  /** Returns the trust root and issuer for the node's description. */
  public TlsInfo tlsInfo() {
    return tlsInfo;
  }

  private static TlsInfo tlsInfo(String pem, X509Certificate issuer) {
    Base64.Encoder base64 = Base64.getEncoder();
    return new TlsInfo(
        Optional.of(pem),
        Optional.of(base64.encodeToString(issuer.getSubjectX500Principal().getEncoded())),
        Optional.of(base64.encodeToString(issuer.getPublicKey().getEncoded())));
  }

  private static List<X509Certificate> certificates(String pem) throws GeneralSecurityException {
    List<X509Certificate> found = new ArrayList<>();
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    for (Certificate certificate :
        factory.generateCertificates(
            new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)))) {
      found.add((X509Certificate) certificate);
    }
    if (found.isEmpty()) {
      throw new GeneralSecurityException("no certificate in the file");
    }
    return found;
  }

  private static PrivateKey key(String pem, String algorithm) throws GeneralSecurityException {
    String base64 = pem.replaceAll("-----[A-Z ]+-----", "").replaceAll("\\s", "");
    return KeyFactory.getInstance(algorithm)
        .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(base64)));
  }
}
