package dev.waggle.manager.adapter.gate.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.http.JsonTree;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AddedDnsTest {
  @Test
  void a_standalone_container_shows_what_its_user_gave() {
    String asked = "{'Dns':[],'DnsOptions':['ndots:2'],'Binds':['/a:/a']}";
    String filled =
        "{'Dns':['10.0.4.1','192.0.2.1'],'DnsOptions':['attempts:2'],"
            + "'Binds':['/a:/a','/d/r.conf:/etc/resolv.conf:ro,z']}";
    Map<String, @Nullable Object> config = tree("{'Labels':{'a':'b'}}");
    AddedDns.addLabel(config, tree(asked), tree(filled));
    Map<String, @Nullable Object> inspected =
        tree("{'HostConfig':" + filled + ",'Mounts':[{'Source':'/d/r.conf'},{'Source':'/a'}]}");
    inspected.put("Config", config);

    AddedDns.hide(inspected, "", List.of("10.0.4.1"));

    assertThat(inspected)
        .isEqualTo(
            tree(
                "{'HostConfig':"
                    + asked
                    + ",'Mounts':[{'Source':'/a'}],'Config':{'Labels':{'a':'b'}}}"));
  }

  @Test
  void a_task_shows_no_gateway_no_relay_and_no_file_of_its_node() {
    String mounts = "'Mounts':[{'Source':'/d/agent/etc/t1/hosts'}]";
    Map<String, @Nullable Object> inspected =
        tree("{'HostConfig':{'Dns':['10.0.4.1','169.254.187.10']," + mounts + "}," + mounts + "}");

    AddedDns.hide(inspected, "t1", List.of("10.0.4.1"));

    assertThat(inspected).isEqualTo(tree("{'HostConfig':{'Dns':null,'Mounts':null},'Mounts':[]}"));
  }

  private static Map<String, @Nullable Object> tree(String json) {
    return JsonTree.parse(json.replace('\'', '"').getBytes(UTF_8));
  }
}
