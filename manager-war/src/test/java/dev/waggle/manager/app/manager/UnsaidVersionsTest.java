package dev.waggle.manager.app.manager;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Hello;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class UnsaidVersionsTest {
  private static final NodeId NODE = Clusters.nodeId("w1");
  private static final Hello SAID =
      new Hello(
          AgentMessage.FORMAT,
          NODE,
          "p",
          Optional.empty(),
          Optional.empty(),
          NodeDescription.EMPTY);
  private static final Hello UNSAID =
      SAID.withVersion(Optional.empty()).withReadsFormat(OptionalLong.of(6));

  private final UnsaidVersions versions = new UnsaidVersions();

  private Optional<Release> at(int second, Hello hello) {
    return versions.complete(hello, Duration.ofSeconds(second).toNanos()).version();
  }

  @Test
  void a_node_counts_as_0_6_unless_it_keeps_offering_connections_without_searches() {
    assertThat(at(0, UNSAID)).contains(new Release(0, 6));

    versions.onOldOffer(NODE, 0);

    assertThat(at(15, UNSAID)).isEmpty();
    assertThat(at(15, SAID)).as("upgraded").contains(Release.CURRENT);
    assertThat(at(21, UNSAID)).as("upgraded to 0.6").contains(new Release(0, 6));
  }

  @Test
  void up_to_0_3_the_format_gives_a_node_away() {
    assertThat(at(0, UNSAID.withReadsFormat(OptionalLong.of(5)))).isEmpty();
    assertThat(at(0, UNSAID.withReadsFormat(OptionalLong.empty()))).isEmpty();
  }
}
