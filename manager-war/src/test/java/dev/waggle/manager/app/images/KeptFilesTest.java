package dev.waggle.manager.app.images;

import static dev.waggle.manager.app.images.MajorityWaitTest.IMAGE;
import static dev.waggle.manager.app.images.MajorityWaitTest.manager;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeptFilesTest {
  private static final ClusterState STATE = Clusters.clusterWith(Clusters.cluster());
  private static final Set<String> FILES = Set.of(IMAGE.content().config().digest());

  @Test
  void an_add_that_is_not_applied_here_keeps_its_files_for_an_hour() {
    KeptFiles kept = new KeptFiles();
    kept.submitted(IMAGE.content(), 0);
    assertThat(kept.onManager(STATE, 3_599_000)).contains(FILES);
    assertThat(kept.onManager(STATE, 3_600_000)).contains(Set.of());
  }

  @Test
  void a_former_manager_deletes_only_what_others_held_at_its_demotion() {
    assertThat(keptByB(manager("a"), Clusters.node("b"))).contains(Set.of());
    assertThat(keptByB(Clusters.node("a"), Clusters.node("b"))).contains(FILES);
    assertThat(keptByB(manager("a"), manager("b"))).isEmpty();
  }

  private static Optional<Set<String>> keptByB(Clusters.Part a, Clusters.Part b) {
    return KeptFiles.onWorker(
        Clusters.clusterWith(a, b, () -> Stream.of(IMAGE)), Clusters.nodeId("b"));
  }
}
