package dev.waggle.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkReport;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReportLimitsTest {
  /** How 0.6 measured the row below. It counted 96,000 characters of such texts. */
  private static final String RELEASED_TEXT =
      "MemberRow[id=c1, service=Optional.empty, node=nnnnnnnnnnnnnnnnnnnnnnnnn, duty=SERVING, addresses=[], names=[web], nameservers=[], ports=[]]";

  @Test
  void a_node_may_report_as_many_standalone_containers_as_to_a_released_manager() {
    MemberRow row =
        new MemberRow(
            "c1",
            Optional.empty(),
            new NodeId("n".repeat(25)),
            MemberRow.TrafficState.SERVING,
            List.of(),
            List.of("web"),
            List.of(),
            List.of());
    NetworkReport report =
        new NetworkReport(
            Optional.empty(),
            Optional.empty(),
            "10.0.0.1",
            1500,
            List.of(),
            Optional.empty(),
            Collections.nCopies(5_000, row),
            List.of(),
            0,
            List.of(),
            List.of(),
            Optional.empty(),
            List.of());

    assertThat(ReportLimits.network(report).standaloneContainers())
        .hasSizeBetween(96_000 / RELEASED_TEXT.length(), 1_000);
  }
}
