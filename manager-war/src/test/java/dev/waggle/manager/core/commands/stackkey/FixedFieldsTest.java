package dev.waggle.manager.core.commands.stackkey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.testing.SpecFields;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Walks all fields and labels of a service. A new one is fixed until it is named here, too. */
class FixedFieldsTest {
  private static final String FREE =
      "Name|Mode\\..*|UpdateConfig\\..*|RollbackConfig\\..*|TaskTemplate\\.(ForceUpdate|RestartPolicy\\..*"
          + "|Resources\\.(Limits\\..*|Reservations\\.(NanoCPUs|MemoryBytes)|SwapBytes|MemorySwappiness)"
          + "|ContainerSpec\\.(Image|Command|Args|Dir|Init|TTY|OpenStdin|StopSignal|StopGracePeriod|Env|Healthcheck\\..*|Mounts\\[]\\.VolumeOptions\\.NoCopy))";

  /** No Compose file can set these, or a deploy takes them from the image or the name. */
  private static final String DERIVED =
      "Networks\\[]|TaskTemplate\\.(Runtime|PluginSpec|NetworkAttachmentSpec|Placement\\.Platforms.*"
          + "|ContainerSpec\\.(Mounts\\[]\\.Consistency|Secrets\\[]\\.SecretID|Configs\\[]\\.ConfigID))";

  private final ClusterState empty = ClusterState.empty();
  private final FixedFields fixed =
      new FixedFields(new Ownership(ShopKey.KEY, new Stack(empty, "shop"), empty, DataScan.NONE));

  private boolean isFree(String without, String with) {
    return fixed.differing(spec(without), spec(with)).isEmpty();
  }

  private static ServiceSpec spec(String json) {
    return EngineJson.api().fromJson(json, ServiceSpec.class);
  }

  private boolean isFreeAt(String path, String value) {
    return isFree(
        SpecFields.request(ServiceSpec.class, "Name", "'web'"),
        SpecFields.request(ServiceSpec.class, path, value));
  }

  @Test
  void only_the_listed_fields_are_free() {
    List<SpecFields.Row> rows =
        SpecFields.all().stream()
            .filter(row -> row.root() == ServiceSpec.class && !row.path().matches(DERIVED))
            .filter(row -> !row.with().matches(".*\"(quic|both)\".*")) // stored as the default
            .toList();

    assertThat(rows).hasSizeGreaterThan(100);
    assertThat(rows.stream().filter(row -> isFree(row.without(), row.with())).map(Object::toString))
        .containsExactlyElementsOf(
            rows.stream().filter(row -> row.path().matches(FREE)).map(Object::toString).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "TaskTemplate.",
        "TaskTemplate.ContainerSpec.",
        "TaskTemplate.ContainerSpec.Privileges.",
        "TaskTemplate.ContainerSpec.Mounts[].",
        "TaskTemplate.Placement.",
        "TaskTemplate.Resources.",
        "TaskTemplate.Resources.Reservations.",
        "EndpointSpec."
      })
  void an_unknown_field_is_fixed(String parent) {
    assertThat(isFreeAt(parent + "Future", "1")).isFalse();
  }

  @Test
  void only_the_listed_labels_are_free() {
    assertThat(
            Arrays.stream(Label.values())
                .filter(label -> isFreeAt("Labels", "{'" + label.key() + "':'x'}"))
                .map(label -> label.key().substring(Label.PREFIX.length())))
        .containsExactlyInAnyOrder(
            ("site.check site.grace replace-unhealthy depends-on cron cron.zone cron.overlap cron.late cron.alias cron.verify"
                    + " timeout volumes.binds own-names autoscale autoscale.cpu autoscale.memory"
                    + " autoscale.down-after")
                .split(" "));
  }
}
