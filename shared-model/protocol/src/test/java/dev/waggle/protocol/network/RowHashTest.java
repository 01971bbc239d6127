package dev.waggle.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.network.PortProtocol;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RowHashTest {
  private static final String TABLE =
      """
      {"Nodes": [{"ID": "nnnnnnnnnnnnnnnnnnnnnnnnn", "Hostname": "höst", "Number": 7,
         "Address": "192.0.2.1", "Probe": "192.0.2.1:2377", "Reachable": true,
         "OtherAddresses": ["192.0.2.2", "192.0.2.3"], "Broken": ["wwwwwwwwwwwwwwwwwwwwwwwww"]}],
       "Networks": [{"ID": "wwwwwwwwwwwwwwwwwwwwwwwww", "Name": "net", "Vni": 4097, "Port": 4789,
         "Subnet": "10.0.1.0/24", "Gateway": "10.0.1.1", "Attachable": true,
         "Slices": {"a": "10.0.1.192/29", "b": "10.0.1.200/29"}, "Leasing": {"Refused": ["r"]},
         "Description": {"Created": "2026-11-24T08:00:00.120Z", "Labels": {"k": "v"}},
         "Pools": {"Configs": [{"Subnet": "10.0.1.0/24", "X-New": [1]}]}}],
       "Services": [{"ID": "sssssssssssssssssssssssss", "Name": "web", "Stack": "shop",
         "Networks": [{"Network": "wwwwwwwwwwwwwwwwwwwwwwwww", "Starting": ["10.0.1.3"]},
           {"Network": "xxxxxxxxxxxxxxxxxxxxxxxxx", "Vip": "10.0.2.2"}],
         "Ports": [{"Protocol": "tcp", "Published": 80, "Target": 8080}, {"Protocol": "sctp"}],
         "LoopbackPorts": [{"Address": "127.0.0.1", "Port": {"Protocol": "udp"}}]}],
       "Members": [{"ID": "m1", "Node": "nnnnnnnnnnnnnnnnnnnnnnnnn", "Duty": "COMING",
           "Addresses": [{"Network": "wwwwwwwwwwwwwwwwwwwwwwwww", "IP": "10.0.1.3"}]},
         {"ID": "m2", "Node": "nnnnnnnnnnnnnnnnnnnnnnnnn", "Duty": "SERVING"},
         {"ID": "m3", "Node": "nnnnnnnnnnnnnnnnnnnnnnnnn", "Duty": "LEAVING"},
         {"ID": "m4", "Node": "nnnnnnnnnnnnnnnnnnnnnnnnn", "Duty": "DRAINED"}],
       "LocalNetworks": [{"ID": "lllllllllllllllllllllllll", "Version": {"Index": 5000000000},
         "CreatedAt": "2026-11-24T08:00:00Z", "UpdatedAt": "2026-11-24T08:00:00.000000001Z",
         "Spec": {"Name": "local", "Internal": false, "Attachable": true}}]}
      """;

  /** 0.6's classes gave these values. Others would make a mixed swarm resend its rows. */
  @Test
  void each_kind_of_row_has_the_hash_that_the_previous_version_computes() {
    NetworkTable table = EngineJson.log().fromJson(TABLE, NetworkTable.class);

    assertThat(RowHash.of(table.nodes())).isEqualTo(-6740702048974035562L);
    assertThat(RowHash.of(table.networks())).isEqualTo(4008017413610002496L);
    assertThat(RowHash.of(table.services())).isEqualTo(7444343649880760935L);
    assertThat(RowHash.of(table.members())).isEqualTo(7290417018552694518L);
    assertThat(RowHash.of(table.localNetworks())).isEqualTo(529499027225858261L);
  }

  /** A new type needs a case in {@link RowHash#of}. */
  @Test
  void rows_hold_only_types_that_have_a_hash() {
    assertThat(leaves(NetworkTable.class))
        .containsOnly(
            List.class,
            Map.class,
            Optional.class,
            String.class,
            int.class,
            long.class,
            boolean.class,
            Boolean.class,
            Instant.class,
            PortProtocol.class,
            MemberRow.TrafficState.class);
  }

  private static Stream<Type> leaves(Type type) {
    return switch (type) {
      case ParameterizedType generic ->
          Stream.concat(
              Stream.of(generic.getRawType()),
              Stream.of(generic.getActualTypeArguments()).flatMap(RowHashTest::leaves));
      case Class<?> record when record.isRecord() ->
          Stream.of(record.getRecordComponents()).flatMap(one -> leaves(one.getGenericType()));
      default -> Stream.of(type);
    };
  }
}
