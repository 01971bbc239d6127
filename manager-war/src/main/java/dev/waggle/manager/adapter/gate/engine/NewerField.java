package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a body field that the host's engine is too old for. The engine would silently ignore it
 * and, for example, mount a whole volume instead of a subpath.
 *
 * @param path names separated by slashes, where {@code *} is every element
 * @param since the API version that has introduced it
 */
public record NewerField(String path, String since) implements Handler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.engineLacks(since);
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    if (isSet(JsonTree.parse(request.body()), List.of(path.split("/")))) {
      throw NewerOptions.refusal(request, path.replace("/*", "").replace('/', '.'), since);
    }
    return NextHop.unchanged();
  }

  private static boolean isSet(@Nullable Object node, List<String> path) {
    if (node == null || path.isEmpty()) {
      return node != null && NewerOptions.isSet(node);
    }
    List<String> rest = path.subList(1, path.size());
    if (!path.getFirst().equals("*")) {
      return isSet(JsonTree.object(node).get(path.getFirst()), rest);
    }
    Collection<?> elements = node instanceof Map<?, ?> map ? map.values() : JsonTree.list(node);
    return elements.stream().anyMatch(element -> isSet(element, rest));
  }
}
