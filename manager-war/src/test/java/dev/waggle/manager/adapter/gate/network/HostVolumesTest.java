package dev.waggle.manager.adapter.gate.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.access.Route;
import dev.waggle.manager.adapter.gate.engine.ClusterVolumes;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.protocol.Paths;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests requests for local volumes on a manager whose leader does not respond. */
class HostVolumesTest {
  private final FakeUpstreams sources = new FakeUpstreams();
  private final CompletableFuture<DockerAnswer> leader = new CompletableFuture<>();

  @Test
  void without_cluster_volumes_nothing_waits_for_the_leader() {
    sources.inspected.put(Paths.VOLUMES, "[]");
    assertThat(
            List.of(
                ClusterVolumes.list(request()),
                ClusterVolumes.inspect(request()),
                ClusterVolumes.remove(request())))
        .containsOnly(new NextHop.Unchanged());
  }

  @Test
  void with_cluster_volumes_a_slow_leader_is_heard() {
    sources.inspected.put(Paths.VOLUMES, "[{'Name':'other'}]");
    DockerAnswer found = new DockerAnswer(200, "{}");
    sources.whenReplicaAsked = () -> leader.completeOnTimeout(found, 50, TimeUnit.MILLISECONDS);
    assertThat(ClusterVolumes.inspect(request())).isEqualTo(new NextHop.Answered(found));
  }

  @Test
  void a_removal_names_the_node_that_has_the_volume() {
    sources.inspected.put(
        Paths.LOCAL_VOLUMES,
        "{'Rows':[{'Name':'v','State':'present','Nodes':{'Names':['host3']}}]}");
    leader.complete(DockerAnswer.error(404, "volume v not found"));
    String said = "volume v not found on this node, but on host3: use \"waggle volume rm v\"";
    assertThat(ClusterVolumes.remove(request()))
        .isEqualTo(new NextHop.Answered(DockerAnswer.error(404, said)));
  }

  @Test
  void the_removal_of_a_volume_that_no_node_has_is_not_found() {
    sources.inspected.put(Paths.LOCAL_VOLUMES, "{'Rows':[]}");
    DockerAnswer missing = DockerAnswer.error(404, "volume v not found");
    leader.complete(missing);
    assertThat(ClusterVolumes.remove(request())).isEqualTo(new NextHop.Answered(missing));
  }

  private ApiRequest request() {
    sources.slowLeader = Optional.of(leader);
    return new ApiRequest(
        null, null, new Route.AtEngine(), "/volumes/v", "v", new byte[0], null, sources);
  }
}
