package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.ClientRules;
import dev.waggle.protocol.NodeCredentials;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsoleTlsTest {
  private final RotatingSwarm swarm = new RotatingSwarm();

  private ClusterPortTls named(NodeCredentials own, String... hosts) {
    return new ClusterPortTls(
        NodeCertificate.of(own), ClientRules.roots(swarm.cluster()), List.of(hosts));
  }

  @Test
  void the_swarms_certificate_keeps_its_fingerprint_until_its_key_or_names_change()
      throws GeneralSecurityException {
    NodeCredentials own = swarm.issue(RotatingSwarm.FOUNDER);
    ConsoleTls first = ConsoleTls.of(named(own, "host1", "10.0.0.1"), Optional.of("damaged"));
    Optional<String> before = Optional.of(first.certificatePem());

    assertThat(first.fingerprint()).matches("[0-9A-F]{2}(:[0-9A-F]{2}){31}");
    assertThat(ConsoleTls.of(named(own, "host1", "10.0.0.1"), before).fingerprint())
        .isEqualTo(first.fingerprint());
    assertThat(ConsoleTls.of(named(own, "host1", "10.0.0.2"), before).fingerprint())
        .isNotEqualTo(first.fingerprint());
    NodeCredentials renewed = swarm.issue(RotatingSwarm.FOUNDER);
    assertThat(ConsoleTls.of(named(renewed, "host1", "10.0.0.1"), before).fingerprint())
        .isNotEqualTo(first.fingerprint());
  }
}
