package dev.waggle.model.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Ipv6Test {
  @ParameterizedTest
  @CsvSource({
    "0:0:0:0:0:0:0:0, ::",
    "0:0:0:0:0:0:0:1, ::1",
    "FD00:0055:0:0:0:0:0:000A, fd00:55::a",
    "1:0:0:2:0:0:0:3, 1:0:0:2::3",
    "1:0:0:2:3:0:0:4, 1::2:3:0:0:4",
    "1:2:3::5:6:7:8, 1:2:3:0:5:6:7:8",
    "ffff:0::0, ffff::",
    "0::FFFF:102:304, ::ffff:102:304",
    "1:2:3:4:5:6:7::, 1:2:3:4:5:6:7:0",
    "10.0.0.1, 10.0.0.1",
    "Host, Host"
  })
  void an_address_has_one_spelling(String written, String canonical) {
    assertThat(Ipv6.canonical(written)).isEqualTo(canonical);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ":",
        ":::",
        "1::2::3",
        "1:2:3:4:5:6:7",
        "1:2:3:4::5:6:7:8",
        "12345::",
        "00001::",
        "1.2.3.4",
        "::1.2.3.4",
        "g::",
        "[::1]",
        "fe80::1%eth0",
        "::1 ",
        "-1::"
      })
  void other_text_is_no_address(String text) {
    assertThat(Ipv6.parse(text)).isEmpty();
  }
}
