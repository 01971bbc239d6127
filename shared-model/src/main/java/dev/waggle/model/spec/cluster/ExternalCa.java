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
   * Whether it signs for that root.
   *
   * @param presentPem the swarm's root, which counts if this names none
   */
  public boolean signsFor(String rootPem, String presentPem) {
    return body(caCert.filter(pem -> !pem.isEmpty()).orElse(presentPem)).equals(body(rootPem));
  }

  /** This with a root, unless it names one. */
  public ExternalCa orFor(String rootPem) {
    return new ExternalCa(
        protocol,
        url,
        options,
        caCert.filter(pem -> !pem.isEmpty()).or(() -> Optional.of(rootPem)),
        extra);
  }

  /** A file may have other line ends, and text around its certificate. */
  private static String body(String pem) {
    int begin = Math.max(0, pem.indexOf("-----BEGIN"));
    return pem.substring(begin, Math.max(begin, pem.lastIndexOf("-----END"))).replaceAll("\\s", "");
  }
}
