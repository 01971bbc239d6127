package dev.waggle.compose.convert;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What {@code docker build} needs for one image. It never leaves the client. A local path starts
 * with a dot, a slash or a tilde; a dot is the project's directory.
 *
 * @param dockerfile relative to the context; empty for the default
 * @param inline the Dockerfile's text, or empty
 * @param options those that need no path and no variable, such as {@code --target=app}
 * @param ssh the path of a key or socket by its id; empty for the user's agent
 * @param contexts the additional contexts. {@code service:NAME} is an earlier build
 * @param builders the key of each built service, by the name that Compose would give its image
 */
public record Build(
    String context,
    String dockerfile,
    String inline,
    List<String> options,
    Map<String, Setting> args,
    Map<String, Setting> secrets,
    Map<String, String> secretFiles,
    Map<String, String> ssh,
    Map<String, String> contexts,
    Map<String, String> builders) {
  public static final String SERVICE = "service:";

  /** The value of the shell's variable if that is set, or else the given value. */
  public record Setting(Optional<String> variable, Optional<String> value) {
    public Optional<String> in(Map<String, String> shell) {
      return variable.map(shell::get).or(() -> value);
    }
  }

  /** Whether any path, option or value has this text. */
  public boolean mentions(String text) {
    return List.of(context, dockerfile, inline, options, args, secrets, secretFiles, ssh, contexts)
        .toString()
        .contains(text);
  }

  @Override
  public String toString() {
    return "Build";
  } // any part may hold a password
}
