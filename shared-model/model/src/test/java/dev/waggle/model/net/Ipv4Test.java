package dev.waggle.model.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Ipv4Test {
  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "10.0.200.9", "255.255.255.255"})
  void an_address_comes_back_as_it_was(String text) {
    assertThat(Ipv4.text(Ipv4.number(text))).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "1",
        "1.2.3",
        "::ffff:1.2.3.4",
        "::ffff:102:304",
        "1.2.3.",
        ".1.2.3",
        "1..2.3",
        "1.2.3.4.5",
        "1.2.3.256",
        "01.2.3.4",
        "1.2.3.00",
        "1.2.3.4 ",
        "1.2.3.+4",
        "1.2.3.4294967297"
      })
  void any_other_text_is_none(String text) {
    assertThat(Ipv4.parse(text)).isEmpty();
  }
}
