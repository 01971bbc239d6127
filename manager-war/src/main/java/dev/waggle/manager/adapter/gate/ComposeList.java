package dev.waggle.manager.adapter.gate;

import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * The list of containers as Compose asks for it. Compose replaces a container unless it shows the
 * id that its network has, so the stand-ins' ids become the swarm's. All other lists pass as
 * streams.
 */
record ComposeList(NetworkSources sources) {
  private static final Pattern ASKED =
      Pattern.compile("(/v[0-9.]+)?/containers/json\\?.*com\\.docker\\.compose\\.project.*");

  static boolean isAsked(HttpMethod method, String target) {
    return method.equals(HttpMethod.GET) && ASKED.matcher(target).matches();
  }

  /** Never fails: a refusal is an answer. */
  CompletableFuture<Onward> answer(String target) {
    NetworkSearch search = new NetworkSearch(sources, "");
    return search
        .onEngine()
        .thenApply(search::standIns)
        .<Onward>thenCompose(
            standIns ->
                standIns.isEmpty()
                    ? CompletableFuture.completedFuture(new Onward.ToEngine(target, new byte[0]))
                    : sources
                        .engine(HttpMethod.GET, target)
                        .thenApply(listed -> new Onward.Answered(shown(listed, standIns))))
        .exceptionally(Onward::failed);
  }

  static DockerAnswer shown(DockerAnswer listed, List<ListedNetwork> standIns) {
    String body = listed.body();
    for (ListedNetwork standIn : standIns) {
      body = body.replace(field(standIn.id()), field(standIn.swarmId()));
    }
    return new DockerAnswer(listed.status(), body);
  }

  private static String field(String id) {
    return "\"NetworkID\":\"" + id + "\"";
  }
}
