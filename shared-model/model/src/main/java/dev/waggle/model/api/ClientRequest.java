package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Asks for a client's certificate.
 *
 * @param publicKey ECDSA P-256, as base64 of its X.509 form; the client keeps the private key
 * @param lifetime 90 days if absent
 * @param hosts extra names and addresses of the managers, such as a load balancer's or a NAT's
 * @param certificateRequest PKCS #10 for that key, as PEM text; only an external CA needs it
 */
public record ClientRequest(
    String name,
    String publicKey,
    Optional<Duration> lifetime,
    List<String> hosts,
    Optional<String> certificateRequest) {
  public ClientRequest {
    hosts = Copies.of(hosts);
  }
}
