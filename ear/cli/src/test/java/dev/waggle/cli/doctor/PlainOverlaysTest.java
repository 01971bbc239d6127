package dev.waggle.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainOverlaysTest {
  private static final String ID = "n".repeat(25);

  private static List<Finding> check(String addresses, String network, boolean used) {
    return check(addresses, "shop_default", network, used);
  }

  private static List<Finding> check(String addresses, String name, String network, boolean used) {
    String nodes =
        Stream.of(addresses.split(" "))
            .map(address -> "{'ID':'%s','Address':'%s'}".formatted(ID, address))
            .collect(Collectors.joining(","));
    String member =
        "{'ID':'t','Node':'%1$s','Duty':'serving','Addresses':[{'Network':'%1$s'}]}".formatted(ID);
    String json =
        "{'Nodes':[%s],'Networks':[{'ID':'%s','Name':'%s'%s}],'Members':[%s]}"
            .formatted(nodes, ID, name, network, used ? member : "");
    return PlainOverlays.check(
        EngineJson.log().fromJson(json.replace('\'', '"'), NetworkTable.class));
  }

  @ParameterizedTest
  @CsvSource({
    "203.0.113.1 203.0.113.2, 1",
    "10.0.0.1 172.32.0.1, 1",
    "2001:db8::1 2001:db8::2, 1",
    "203.0.113.1, 0",
    "203.0.113.1 203.0.113.1, 0",
    "10.0.0.1 172.31.0.1 192.168.1.1 100.100.1.1, 0",
    "fd00::1 fd00::2, 0"
  })
  void it_takes_two_machines_and_a_public_address(String addresses, int findings) {
    assertThat(check(addresses, "", true)).hasSize(findings);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        ",'Encrypted':true | true",
        ",'Ingress':true | true",
        ",'Description':{'Labels':{'dev.waggle.encrypt':'off'}} | true",
        ",'Internal':true | false"
      })
  void a_network_that_is_encrypted_published_opted_out_or_unused_is_not_named(
      String network, boolean used) {
    assertThat(check("203.0.113.1 203.0.113.2", network, used)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"shop_back_end, back_end", "named, KEY"})
  void the_advice_names_the_networks_own_key_and_stack_and_the_outage(String name, String key) {
    String ofStack = ",'Description':{'Labels':{'com.docker.stack.namespace':'shop'}}";
    assertThat(
            String.join(
                "\n", check("10.0.0.1 203.0.113.2", name, ofStack, true).getFirst().remedy()))
        .contains(
            "{%s: {name: %s2}}".formatted(key, name),
            "waggle stack deploy shop",
            "cannot reach each other");
  }

  @Test
  void the_advice_fits_the_networks_origin_and_is_no_failure() {
    String ofStack = ",'Description':{'Labels':{'com.docker.stack.namespace':'shop'}}";
    Report report = new Report(check("10.0.0.1 203.0.113.2", ofStack, true));

    assertThat(report.hasFailures()).isFalse();
    assertThat(String.join("\n", report.lines()))
        .contains(
            "203.0.113.2 is a public address: shop_default", "encrypt=on", "{name: shop_default2}");
    assertThat(check("10.0.0.1 203.0.113.2", "", true).getFirst().remedy().getFirst())
        .startsWith("docker network create -d overlay --opt encrypted shop_default2");
  }
}
