package dev.waggle.model.spec.cluster;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import java.util.Map;
import java.util.Optional;

/** A certificate authority outside of the cluster. */
public record ExternalCa(
    Optional<String> protocol,
    Optional<String> url,
    Optional<Map<String, String>> options,
    Optional<String> caCert,
    Extra extra) {
  public ExternalCa {
    options = options.map(Copies::of);
  }

  /**
   * Whether this CA signs for {@code rootPem}.
   *
   * @param currentPem the swarm's current root, assumed if this CA has no {@code caCert}
   */
  public boolean signsFor(String rootPem, String currentPem) {
    return body(caCert.filter(pem -> !pem.isEmpty()).orElse(currentPem)).equals(body(rootPem));
  }

  /** Returns a copy whose {@code caCert} defaults to {@code rootPem}. */
  public ExternalCa withDefaultRoot(String rootPem) {
    return new ExternalCa(
        protocol,
        url,
        options,
        caCert.filter(pem -> !pem.isEmpty()).or(() -> Optional.of(rootPem)),
        extra);
  }

  /** Strips whitespace and the text around a certificate, so that PEM texts can be compared. */
  private static String body(String pem) {
    int begin = Math.max(0, pem.indexOf("-----BEGIN"));
    return pem.substring(begin, Math.max(begin, pem.lastIndexOf("-----END"))).replaceAll("\\s", "");
  }
}
