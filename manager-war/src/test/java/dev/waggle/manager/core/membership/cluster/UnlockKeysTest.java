package dev.waggle.manager.core.membership.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnlockKeysTest {
  @Test
  void a_key_is_the_last_256_bits_of_three_ids() {
    List<String> ids =
        List.of(
            "lrwjjn9965cz43onfqu11c87g", "icedun6lk1vi53yvy0pota56d", "thewvm7iouc8w1zwbxzfaps26");

    byte[] key = UnlockKeys.parse(UnlockKeys.generate(ids.iterator()::next)).orElseThrow();

    assertThat(new BigInteger(1, key))
        .isEqualTo(new BigInteger(String.join("", ids), 36).mod(BigInteger.TWO.pow(256)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "AAAA", "SWMKEY-2-AAAA", "SWMKEY-1-AAA=", "SWMKEY-1-A", "SWMKEY-1-A!AA"})
  void other_forms_are_no_key(String typed) {
    assertThat(UnlockKeys.parse(typed)).isEmpty();
  }
}
