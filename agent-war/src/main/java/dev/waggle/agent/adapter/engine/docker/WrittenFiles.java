package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.model.policy.LocalData;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the files, other than caches, that a task has written into its own container. */
record WrittenFiles(EngineQueries queries) {
  private static final int MAX_FOUND = 5;

  /** Each costs a request. */
  private static final int MAX_EXAMINED = 100;

  private static final int DELETED = 2;

  /** The bits of Go's file mode that no regular file has. */
  private static final long TYPE_BITS = 0x8F280000L;

  /** What programs build, or write while they run, and can do without. */
  private static final Pattern CACHE =
      Pattern.compile(
          "/(\\.[^/]*cache|__pycache__|caches?|te?mp|logs?|node_modules|vendor|\\.?venv|[^/]*\\.egg-info"
              + "|dist|build|_build|target|obj|bin|staticfiles|static|public/(assets|packs)|storage/framework"
              + "|\\.(next|nuxt|output|svelte-kit|angular|vite|turbo|gradle|m2|npm|yarn|bundle|config|local|git))/"
              + "|(\\.(pyc|class|log|pid|sock|lock|tmp|cache|tsbuildinfo)|/package-lock\\.json|/nohup\\.out"
              + "|/celerybeat-schedule[^/]*|/\\.\\w+_history)$");

  /**
   * @param directories where to look; if there is none, in the working directory
   */
  List<String> of(JsonNode container, List<String> directories) {
    String id = EngineAnswers.id(container);
    List<String> roots =
        directories.isEmpty()
            ? List.of(container.at("/Config/WorkingDir").asText(""))
            : directories;
    NavigableSet<String> changed =
        queries.changes(id).stream()
            .filter(change -> change.path("Kind").asInt() != DELETED)
            .map(change -> change.path("Path").asText(""))
            .collect(Collectors.toCollection(TreeSet::new));
    List<String> mounts = container.path("Mounts").findValuesAsText("Destination");
    return changed.stream()
        .filter(path -> roots.stream().anyMatch(root -> isDataIn(path, LocalData.normalized(root))))
        .filter(path -> changed.subSet(path + "/", path + "0").isEmpty()) // '0' follows '/'
        .filter(path -> mounts.stream().noneMatch(mount -> LocalData.isWithin(path, mount)))
        .limit(MAX_EXAMINED)
        .filter(path -> queries.stat(id, path).filter(WrittenFiles::hasContent).isPresent())
        .limit(MAX_FOUND)
        .toList();
  }

  private static boolean isDataIn(String path, String root) {
    return root.length() > 1
        && path.startsWith(root + "/")
        && !CACHE.matcher(path.substring(root.length())).find();
  }

  private static boolean hasContent(JsonNode stat) {
    return (stat.path("mode").asLong() & TYPE_BITS) == 0 && stat.path("size").asLong() > 0;
  }
}
