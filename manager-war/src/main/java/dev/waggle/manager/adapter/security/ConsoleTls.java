package dev.waggle.manager.adapter.security;

import dev.waggle.model.meta.Sha256;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The TLS setup of the console's listener. It requests no client certificate.
 *
 * @param certificatePem the first certificate of its chain
 * @param fingerprint SHA-256 of that certificate, as browsers show it
 */
public record ConsoleTls(SSLContext context, String certificatePem, String fingerprint) {
  private static final Map<String, String> SIGNATURES =
      Map.of("EC", "SHA256withECDSA", "ECDSA", "SHA256withECDSA", "RSA", "SHA256withRSA");

  /**
   * Uses a certificate that the operator supplied.
   *
   * @throws GeneralSecurityException if a text cannot be read, or the key is not the certificate's
   */
  public static ConsoleTls of(String chainPem, String keyPem) throws GeneralSecurityException {
    List<X509Certificate> chain = Pem.certificates(chainPem);
    PrivateKey key = Pem.privateKey(keyPem);
    requirePair(key, chain.getFirst());
    return of(chain, key);
  }

  /**
   * Uses the manager's own certificate, with its host names.
   *
   * @param previousPem the certificate served last. It is reused if it is equivalent, because a
   *     browser's security exception holds for one certificate only
   * @throws GeneralSecurityException if the swarm's root has not signed the manager's certificate
   */
  public static ConsoleTls of(ClusterPortTls portTls, Optional<String> previousPem)
      throws GeneralSecurityException {
    NodeCertificate fresh = portTls.withHostNames();
    X509Certificate first = fresh.chain().getFirst();
    NodeCertificate chosen =
        previousPem
            .flatMap(pem -> ifEquivalent(pem, first, portTls))
            .map(fresh::withLeaf)
            .orElse(fresh);
    return of(chosen.chain(), chosen.key());
  }

  private static Optional<X509Certificate> ifEquivalent(
      String pem, X509Certificate fresh, ClusterPortTls portTls) {
    try {
      X509Certificate previous = Pem.certificates(pem).getFirst();
      boolean same =
          Arrays.equals(previous.getPublicKey().getEncoded(), fresh.getPublicKey().getEncoded())
              && previous.getNotAfter().toInstant().equals(fresh.getNotAfter().toInstant())
              && List.copyOf(fresh.getSubjectAlternativeNames()).equals(names(previous))
              && ClientCertificates.signer(previous, portTls.roots())
                  .equals(ClientCertificates.signer(fresh, portTls.roots()));
      return same ? Optional.of(previous) : Optional.empty();
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  private static List<List<?>> names(X509Certificate certificate) throws GeneralSecurityException {
    return List.copyOf(
        Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.<List<?>>of()));
  }

  private static void requirePair(PrivateKey key, X509Certificate certificate)
      throws GeneralSecurityException {
    String algorithm = SIGNATURES.get(key.getAlgorithm());
    if (algorithm == null) {
      throw new GeneralSecurityException(
          "browsers need an ECDSA or RSA key, not " + key.getAlgorithm());
    }
    Signature signing = Signature.getInstance(algorithm);
    signing.initSign(key);
    byte[] signature = signing.sign();
    boolean matches;
    try {
      Signature checking = Signature.getInstance(algorithm);
      checking.initVerify(certificate.getPublicKey());
      matches = checking.verify(signature);
    } catch (GeneralSecurityException _) {
      matches = false;
    }
    if (!matches) {
      throw new GeneralSecurityException("the key does not belong to the first certificate");
    }
  }

  private static ConsoleTls of(List<X509Certificate> chain, PrivateKey key)
      throws GeneralSecurityException {
    char[] noPassword = new char[0];
    KeyStore store = KeyStore.getInstance("PKCS12");
    try {
      store.load(null, noPassword);
    } catch (IOException e) {
      throw new GeneralSecurityException("cannot create a key store in memory", e);
    }
    store.setKeyEntry("console", key, noPassword, chain.toArray(Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, noPassword);
    SSLContext context = SSLContext.getInstance(ReloadableTls.PROTOCOL);
    context.init(keys.getKeyManagers(), new TrustManager[0], null);
    byte[] digest = Sha256.of(chain.getFirst().getEncoded());
    return new ConsoleTls(
        context,
        Pem.certificate(chain.getFirst()),
        HexFormat.ofDelimiter(":").withUpperCase().formatHex(digest));
  }
}
