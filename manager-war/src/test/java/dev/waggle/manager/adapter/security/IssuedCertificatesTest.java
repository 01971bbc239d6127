package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.spec.Role;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IssuedCertificatesTest {
  private final Swarm swarm = new Swarm();
  private final NodeCertificate first = issued();
  private final NodeCertificate second = issued();
  private final NodeCertificate third = issued();

  private NodeCertificate issued() {
    try {
      return swarm.certificate(Role.WORKER);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static String add(NodeCertificate newest, String known, Optional<String> held) {
    return IssuedCertificates.of(known)
        .add(newest.pem(), held.map(IssuedCertificates::of).flatMap(IssuedCertificates::newest));
  }

  private static boolean includes(String known, NodeCertificate certificate) {
    return IssuedCertificates.of(known).containsKey(certificate.chain().getFirst().getPublicKey());
  }

  @Test
  void the_last_two_keys_are_known() {
    String two = add(second, first.pem(), Optional.empty());
    assertThat(includes(two, first)).isTrue();
    assertThat(includes(two, second)).isTrue();

    String next = add(third, two, Optional.empty());
    assertThat(includes(next, first)).isFalse();
    assertThat(includes(next, second)).isTrue();
    assertThat(includes(next, third)).isTrue();
  }

  @Test
  void what_the_node_holds_stays_however_many_answers_it_misses() {
    String known = first.pem();
    for (int missed = 0; missed < 5; missed++) {
      known = add(issued(), known, Optional.of(first.pem()));
      assertThat(includes(known, first)).isTrue();
    }
    assertThat(Pem.LIMIT).isGreaterThan(3 * known.length());
  }

  @Test
  void a_request_that_is_carried_out_late_leaves_the_answer_that_the_node_took() {
    String taken = add(second, first.pem(), Optional.of(first.pem()));
    String late = add(third, taken, Optional.of(first.pem()));
    assertThat(includes(late, second)).isTrue();

    String next = add(issued(), late, Optional.of(second.pem()));
    assertThat(includes(next, second)).isTrue();
    assertThat(includes(next, first) || includes(next, third)).isFalse();
  }

  @Test
  void the_same_key_again_takes_no_place() throws GeneralSecurityException {
    String two = add(second, first.pem(), Optional.empty());
    assertThat(add(second, two, Optional.of(first.pem()))).isEqualTo(two);
  }

  @Test
  void the_newest_tells_the_end_and_comes_first_for_older_versions() {
    String two = add(second, first.pem(), Optional.empty());
    assertThat(two).startsWith(second.pem());
    assertThat(IssuedCertificates.of(two).expiry()).contains(second.validUntil());
  }

  @Test
  void what_cannot_be_read_is_nobodys() {
    assertThat(includes("x", first)).isFalse();
    assertThat(IssuedCertificates.of("x").expiry()).isEmpty();
    assertThat(add(first, "x", Optional.of("y"))).isEqualTo(first.pem());
  }
}
