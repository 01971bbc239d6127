package dev.waggle.cli.command;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The environment of the user who typed the command. Paths stay text until they are needed, because
 * Java rejects one that the locale cannot encode.
 *
 * @param userData the user's default data directory
 * @param systemData the data directory of root and of the package
 * @param docker the docker executable
 */
public record Caller(
    String workingDirectory,
    Map<String, String> environment,
    String userData,
    Path systemData,
    String docker) {
  public Path directory() {
    return Path.of(workingDirectory).toAbsolutePath();
  }

  Path nodeDirectory() {
    return Path.of(userData);
  }

  /** Returns an environment variable. As in {@code docker}, an empty one counts as unset. */
  public Optional<String> setting(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  /** The docker command's {@code config.json}, which need not exist. */
  public Path dockerConfig() {
    String home = setting("HOME").orElse(System.getProperty("user.home"));
    return Path.of(setting("DOCKER_CONFIG").orElse(home + "/.docker"), "config.json");
  }

  public boolean hasAnsiTerminal() {
    return !setting("TERM").orElse("dumb").equals("dumb");
  }

  @Override
  public String toString() {
    return "Caller in " + workingDirectory;
  }
}
