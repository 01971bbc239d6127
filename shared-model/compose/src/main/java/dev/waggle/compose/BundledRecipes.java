package dev.waggle.compose;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Recipe;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The recipes of this build, which it has as resources from {@code examples}. */
public final class BundledRecipes {
  /** Not every class loader can list a directory. */
  private static final Map<String, String> FILES =
      Map.of(
          "address", ".dockerignore Dockerfile compose.yaml hetzner.py",
          "backup",
              "Dockerfile backup.sh compose.yaml database.sh files.sh mysql.sh postgres.sh repository.sh",
          "postgres",
              ".dockerignore Dockerfile check.sh compose.yaml haproxy.cfg heal.sh health.sh member.sh"
                  + " password.sh patroni.yml settings.py single.yaml");

  public static final List<String> NAMES = FILES.keySet().stream().sorted().toList();

  private BundledRecipes() {}

  /**
   * @param name one of {@link #NAMES}
   * @param version that of this build
   */
  public static Recipe read(String name, String version) {
    Map<String, Payload> files = new TreeMap<>();
    for (String file : Objects.requireNonNull(FILES.get(name)).split(" ", -1)) {
      String path = "recipes/" + name + "/" + file;
      try (InputStream in =
          Objects.requireNonNull(BundledRecipes.class.getResourceAsStream(path), path)) {
        files.put(file, Payload.owning(in.readAllBytes()));
      } catch (IOException e) {
        throw new UncheckedIOException("reading " + path, e);
      }
    }
    return Recipe.of(name, version, files);
  }
}
