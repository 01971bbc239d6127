package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Payload;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The inputs of a stack. Paths are relative to the project's directory, or absolute.
 *
 * @param compose the {@code -c} files; if empty, Compose's default names
 * @param envFiles the {@code --env-file} files; if empty, {@code .env}
 * @param directory the absolute path of the project on the client; absent for pasted text
 */
@RecordBuilder
public record StackSource(
    List<String> compose,
    List<String> envFiles,
    List<String> profiles,
    Optional<String> directory,
    Map<String, Payload> files,
    Map<String, String> variables)
    implements StackSourceBuilder.With {
  /** The names of a project's main file. The first that exists is taken. */
  public static final List<String> DEFAULT_FILES =
      List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");

  /** Likewise for the file that is merged over it. */
  public static final List<String> OVERRIDE_FILES =
      List.of(
          "compose.override.yml",
          "compose.override.yaml",
          "docker-compose.override.yml",
          "docker-compose.override.yaml");

  /** The profile that {@code deploy --only} gives the other services. Compose has no such name. */
  public static final String LEFT_OUT = "--only";

  /** The last Compose file of a deploy with {@code --only}, which sets that profile. */
  public static final String ONLY_FILE = "<only>";

  public StackSource {
    compose = List.copyOf(compose);
    envFiles = List.copyOf(envFiles);
    profiles = List.copyOf(profiles);
    files = Copies.of(files);
    variables = Copies.of(variables);
  }

  @Override
  public String toString() {
    return "StackSource" + compose;
  }
}
