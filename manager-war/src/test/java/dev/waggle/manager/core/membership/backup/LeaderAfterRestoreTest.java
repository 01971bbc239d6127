package dev.waggle.manager.core.membership.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.node.LastLeader;
import dev.waggle.protocol.Followed;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LeaderAfterRestoreTest {
  private final LastLeader fresh = LastLeader.now(Clusters.nodeId("n1"), 1);

  /** Assumes a restore half an hour ago, and a node clock that still shows {@code last.at()}. */
  private LeaderAfterRestore outlived(LastLeader last) {
    Followed.Call call = new Followed.Call("m:2377", OptionalLong.of(1_800), Optional.empty());
    return LeaderAfterRestore.of(call, last.corrected(last.at()), !last.isOfThisBoot(), last.at());
  }

  private LastLeader anHourAgo(Optional<String> bootId) {
    return new LastLeader(
        LastLeader.FORMAT,
        fresh.node(),
        1,
        fresh.at(),
        bootId,
        fresh.uptimeSeconds().map(up -> up - 3_600));
  }

  @Test
  void a_clock_that_was_set_back_refuses_no_restore() {
    assertThat(outlived(fresh)).isEqualTo(LeaderAfterRestore.YES);
    assertThat(outlived(anHourAgo(fresh.bootId()))).isEqualTo(LeaderAfterRestore.NO);
  }

  @Test
  void the_uptime_of_another_boot_says_nothing() {
    assertThat(outlived(anHourAgo(Optional.of("other")))).isEqualTo(LeaderAfterRestore.UNSURE);
  }
}
