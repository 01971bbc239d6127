package dev.waggle.model.object.node;

import java.util.Optional;

/** A node's trust root as PEM, and its issuer's subject and public key as base64 of DER. */
public record TlsInfo(
    Optional<String> trustRoot,
    Optional<String> certIssuerSubject,
    Optional<String> certIssuerPublicKey) {

  public static final TlsInfo EMPTY =
      new TlsInfo(Optional.empty(), Optional.empty(), Optional.empty());

  public TlsInfo withRoot(String rootPem) {
    return new TlsInfo(Optional.of(rootPem), certIssuerSubject, certIssuerPublicKey);
  }
}
