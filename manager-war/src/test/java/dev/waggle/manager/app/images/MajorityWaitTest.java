package dev.waggle.manager.app.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.images.Images.CopyStatus;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MajorityWaitTest {
  private static final Blob BLOB = new Blob("sha256:" + "0".repeat(64), 100);
  static final ClusterState STATE = Clusters.clusterWith(manager("a"), manager("b"), manager("c"));
  static final StoredImage IMAGE =
      new StoredImage(
          StoredImageName.of("app", BLOB.digest()),
          Version.NONE,
          Instant.EPOCH,
          new ImageContent(BLOB, BLOB, List.of(), "linux", "amd64"),
          List.of(Clusters.nodeId("a")),
          List.of(),
          OptionalLong.empty(),
          OptionalLong.empty());

  private final List<String> lines = new ArrayList<>();
  private CopyStatus ofB = ImagePeers.UNREACHABLE;
  private long now;
  private final MajorityWait wait =
      new MajorityWait(
          (node, _) ->
              node.displayName().equals("b")
                  ? CompletableFuture.completedFuture(ofB)
                  : new CompletableFuture<>(),
          (id, status, current, total) ->
              lines.add(id + " " + status + " " + current + "/" + total),
          0);

  static Clusters.Part manager(String name) {
    Node node = Clusters.node(name).build();
    return () ->
        Stream.of(node.withBookkeeping(node.bookkeeping().withRaftId(Optional.of(name + ".1"))));
  }

  private void waitUntil(int seconds, Supplier<CopyStatus> status) {
    for (; now < seconds * 1000L; now += 1000) {
      ofB = status.get();
      assertThat(wait.isOver(STATE, IMAGE, now)).isFalse();
    }
  }

  @Test
  void a_slow_copy_may_take_any_time() {
    waitUntil(600, () -> new CopyStatus(40, now, ""));
    assertThat(lines).containsOnly("b Copying 40/100");
    assertThat(
            wait.isOver(
                STATE, IMAGE.withHolders(List.of(Clusters.nodeId("a"), Clusters.nodeId("b"))), now))
        .isTrue();
  }

  @Test
  void a_minute_without_progress_names_each_manager_and_its_reason() {
    waitUntil(30, () -> ImagePeers.UNREACHABLE);
    waitUntil(60, () -> new CopyStatus(0, 7, "disk full"));
    assertThat(lines).endsWith("b Waiting: disk full 0/100");
    assertThatThrownBy(() -> wait.isOver(STATE, IMAGE, now))
        .hasMessageContaining("b (disk full), c (does not answer)");
  }
}
