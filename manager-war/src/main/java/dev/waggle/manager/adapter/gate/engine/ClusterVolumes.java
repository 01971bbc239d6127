package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import java.util.concurrent.CompletableFuture;

/**
 * The refusal of cluster volumes. An older engine would create a local volume, a newer one would
 * ask a swarm of its own.
 */
public final class ClusterVolumes {
  private static final String SINCE = "1.42";

  private ClusterVolumes() {}

  public static CompletableFuture<NextHop> create(ApiRequest request) {
    return JsonTree.parse(request.body()).get("ClusterVolumeSpec") == null
        ? NextHop.unchanged()
        : refuse(request);
  }

  /** Only cluster volumes can be updated. */
  public static CompletableFuture<NextHop> update(ApiRequest request) {
    return refuse(request);
  }

  private static CompletableFuture<NextHop> refuse(ApiRequest request) {
    if (request.isBelow(SINCE)) {
      return NextHop.unchanged();
    }
    throw new Refusal(
        501, "cluster volumes are not supported: use a volume driver that every node has");
  }
}
