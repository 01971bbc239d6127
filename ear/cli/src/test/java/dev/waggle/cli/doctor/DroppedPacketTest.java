package dev.waggle.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DroppedPacketTest {
  private static final Map<String, String> PACKETS =
      Map.of(
          "query",
              "iif \"wb-a\" ip saddr 10.0.1.4 ip daddr 169.254.187.2 ip ttl 64 udp dport 61053 udp length 9",
          "connect",
              "iif \"wb-a\" oif \"wb-a\" ip saddr 10.0.1.4 ip daddr 10.0.1.3 ip ttl 64 tcp dport 9",
          "frame",
              "iif \"eth0\" ip saddr 192.0.2.2 ip daddr 192.0.2.1 udp sport 5 udp dport 4789 udp length 9");

  private static List<DroppedPacket> traced(String packet, String verdict) {
    return DroppedPacket.parse(
        List.of(
            "trace id 1a ip nat PREROUTING packet: " + PACKETS.get(packet),
            "trace id 2b ip nat PREROUTING packet: iif \"lo\"",
            "trace id 1a " + verdict));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          query   | inet own in policy drop | FAIL the policy of chain in in table inet own drops the containers' DNS | nft 'add rule inet own in iifname "wb-*" ip daddr
          connect | inet own fw policy drop meta mark 0x2 | overlay networks | add rule inet own fw oifname
          connect | inet own fw rule counter packets 1 bytes 60 reject (verdict drop) | the rule 'reject' | insert rule inet own fw iifname
          connect | ip filter DOCKER-USER rule drop (verdict drop) | WARN | iptables -I DOCKER-USER -i wb-+ -o wb-+
          query   | ip filter INPUT rule drop (verdict drop) | FAIL | -p tcp -i wb-+ -d 169.254.187.2 -m multiport --dports 0,61053:65535 -j
              frame   | ip filter INPUT policy drop | from 192.0.2.2 | iptables -I INPUT -s 192.0.2.2 -p udp --dport 4789
          query   | inet firewalld filter_IN_public rule reject (verdict drop) | DNS | --zone=trusted --add-interface=wb-+
          """)
  void the_rule_is_named_with_the_one_that_is_missing(
      String packet, String verdict, String text, String remedy) {
    Finding finding = traced(packet, verdict).getFirst().finding();

    assertThat(finding.level() + " " + finding.text()).contains(text);
    assertThat(finding.remedy()).anyMatch(line -> line.contains(remedy));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"inet own in policy accept", "ip waggle nobody rule reject (verdict drop)"})
  void what_passes_or_is_refused_by_the_node_is_no_finding(String verdict) {
    assertThat(traced("query", verdict)).isEmpty();
  }
}
