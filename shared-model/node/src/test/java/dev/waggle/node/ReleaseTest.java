package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.meta.Release;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReleaseTest {
  @Test
  void the_current_release_is_that_of_the_pom() {
    assertThat(Release.parse(WaggleVersion.TEXT)).contains(Release.CURRENT);
  }

  @Test
  void the_oldest_peer_is_the_previous_minor() {
    assertThat(Release.OLDEST_PEER).isEqualTo(minorsAhead(-1));
  }

  @Test
  void releases_are_ordered_by_their_numbers() {
    assertThat(new Release(0, 10)).isGreaterThan(new Release(0, 9)).isLessThan(new Release(1, 0));
    assertThat(Release.parse("0.10.2+jre25")).contains(new Release(0, 10));
    assertThat(Release.parse("latest")).isEmpty();
  }

  @Test
  void only_neighbours_work_together() {
    for (int minors = -1; minors <= 1; minors++) {
      assertThat(Release.refusal("host3", Optional.of(minorsAhead(minors)))).isEmpty();
    }
    assertThat(Release.refusal("host3", Optional.of(minorsAhead(-2))))
        .isEqualTo(Release.refusal("host3", Optional.empty()))
        .contains("host3 runs a Waggle before 0.6: install 0.7 there. Its data is kept.");
    assertThat(Release.refusal("host3", Optional.of(minorsAhead(2))).orElseThrow())
        .startsWith("host3 runs Waggle 0.9, which is too new for a leader of 0.7: upgrade the");
  }

  private static Release minorsAhead(int minors) {
    return new Release(Release.CURRENT.major(), Release.CURRENT.minor() + minors);
  }
}
