package dev.waggle.cli.command;

import java.io.IOException;
import java.util.List;

/** The user's {@code docker} command, pointed at the node of a connection. */
public record DockerCli(Caller caller, Connection connection) {
  public ProcessBuilder command(List<String> arguments) {
    ProcessBuilder docker = new ProcessBuilder(caller.docker());
    docker.command().addAll(arguments);
    docker.environment().clear();
    docker.environment().putAll(caller.environment());
    docker.environment().put("DOCKER_CLI_HINTS", "false");
    if (connection instanceof Connection.Local local) {
      docker.environment().keySet().removeIf(name -> name.matches("DOCKER_(CONTEXT|TLS.*)"));
      docker.environment().put("DOCKER_HOST", "unix://" + local.socket().toAbsolutePath());
    }
    return docker;
  }

  /** Hands the terminal to {@code docker}, and returns its exit status. */
  public int run(List<String> arguments) {
    return start(command(arguments).inheritIO()).onExit().join().exitValue();
  }

  /** Starts a {@link #command}. A signal that ends this JVM ends it, too. */
  public static Process start(ProcessBuilder command) {
    try {
      Process docker = command.start();
      Runtime.getRuntime().addShutdownHook(new Thread(docker.toHandle()::destroy));
      return docker;
    } catch (IOException _) {
      throw new Failure("this needs the docker command: install it, or add it to the PATH");
    }
  }
}
