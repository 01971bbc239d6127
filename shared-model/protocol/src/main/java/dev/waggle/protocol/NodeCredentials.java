package dev.waggle.protocol;

import dev.waggle.model.object.TrustMark;

/**
 * The three files of a node's mutual TLS, as PEM text.
 *
 * @param certificate the node's certificate, followed by any intermediates
 * @param key PKCS #8; a secret
 * @param root the swarm's root CA certificate
 */
public record NodeCredentials(String certificate, String key, String root) {

  private static final String END = "-----END CERTIFICATE-----";

  public String trustMark() {
    int end = certificate.indexOf(END);
    return TrustMark.of(root, end < 0 ? "" : certificate.substring(end + END.length()));
  }

  @Override
  public String toString() {
    return "NodeCredentials[***]";
  }
}
