package dev.waggle.manager.adapter.gate.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code docker network create} for an engine below API 1.48. */
public final class OlderNetworkCreation implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Map<String, @Nullable Object> fields = JsonTree.parse(request.body());
    if (request.engineLacks("1.48") && Boolean.FALSE.equals(fields.get("EnableIPv4"))) {
      throw NewerOptions.refusal(request, "a network without IPv4", "1.48");
    }
    if (!request.engineLacks("1.44") || fields.isEmpty()) {
      return NextHop.unchanged();
    }
    // Without this an older engine creates a second network of the same name.
    fields.put("CheckDuplicate", true);
    return completedFuture(
        new NextHop.Rewritten(request.target(), EngineJson.api().toJsonBytes(fields)));
  }
}
