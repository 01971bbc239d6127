package dev.waggle.agent.adapter.engine.process;

import static dev.waggle.model.meta.ShellWord.alwaysQuoted;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.host.OwnUser;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.protocol.AssignedTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The command, environment, working directory and user of a task that runs as a process. */
final class ProcessLaunch {
  /** The environment variable that marks a task's processes, even those that leave its session. */
  static final String TASK_ID_ENV = "WAGGLE_TASK_ID";

  /**
   * The default user of tasks when the agent is root. As root a task could read the node's key and
   * control the swarm. It is numeric because a host may lack the name.
   */
  private static final String NOBODY = "65534";

  private static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  /** Runs as the task's user: loads the environment from descriptor 3, then execs the command. */
  private static final List<String> ENV_WRAPPER =
      List.of(
          "/bin/sh", "-c", "set=$(cat <&3) && eval \"$set\" && exec \"$@\" 3<&-", "waggle-launch");

  private final AssignedTask task;
  private final ContainerSpec container;
  private final String hostname;
  private final Path setpriv;

  ProcessLaunch(AssignedTask task, String hostname) {
    this(task, hostname, Path.of("/usr/bin/setpriv"));
  }

  /**
   * @param setpriv the program of util-linux that changes the user
   */
  ProcessLaunch(AssignedTask task, String hostname, Path setpriv) {
    this.task = task;
    this.container = ProcessRules.container(task);
    this.hostname = hostname;
    this.setpriv = setpriv;
  }

  /** Returns a shell script that sets the task's environment. None of the agent's is inherited. */
  String environmentScript() {
    StringBuilder script = new StringBuilder();
    variables()
        .forEach((k, v) ->
            script.append("export ").append(k).append('=').append(alwaysQuoted(v)).append('\n'));
    return script.toString();
  }

  /** The name of the stop signal without SIG, or its number. */
  String stopSignal() {
    String signal = container.stopSignal().filter(s -> !s.isBlank()).orElse("TERM");
    return signal.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
  }

  /**
   * Returns the arguments of {@code launch.sh}: the directory, the change of user, the command.
   *
   * @throws EngineFailure if there is no such command, directory or user
   */
  List<String> command() {
    List<String> command = ProcessRules.command(task);
    requireDirectory();
    Path executable = executable(command.getFirst());
    Optional<String> user = container.user().filter(u -> !u.isBlank());
    List<String> line = new ArrayList<>(List.of(directory()));
    if (user.map(name -> !isAgentUser(name)).orElseGet(OwnUser::isRoot)) {
      if (user.isEmpty()) {
        requireWorldExecutable(command.getFirst(), executable);
      }
      line.addAll(userSwitch(user.orElse(NOBODY + ":" + NOBODY)));
    }
    line.addAll(ENV_WRAPPER);
    line.addAll(command);
    return line;
  }

  private static boolean isAgentUser(String user) {
    return user.equals(System.getProperty("user.name")) || user.equals("root") && OwnUser.isRoot();
  }

  /** Checks that user nobody may run the file. The task would fail with only an exit code. */
  private static void requireWorldExecutable(String name, Path executable) {
    try {
      for (Path path = executable.toRealPath(); path != null; path = path.getParent()) {
        if (!Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_EXECUTE)) {
          throw startFailure(
              "exec: \""
                  + name
                  + "\": "
                  + path
                  + " is not accessible to the user nobody. A service runs as nobody here unless"
                  + " it sets --user");
        }
      }
    } catch (IOException e) {
      throw startFailure("exec: \"" + name + "\": " + e.getMessage());
    }
  }

  private Map<String, String> variables() {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("PATH", PATH);
    variables.put("HOSTNAME", container.hostname().filter(h -> !h.isBlank()).orElse(hostname));
    for (String variable : container.env().orElse(List.of())) {
      String[] parts = variable.split("=", 2);
      if (parts.length == 2) {
        variables.put(parts[0], parts[1]);
      } else {
        variables.remove(parts[0]);
      }
    }
    variables.put(TASK_ID_ENV, task.id().value());
    return variables;
  }

  private String directory() {
    return container.dir().filter(d -> !d.isBlank()).orElse("/");
  }

  private void requireDirectory() {
    if (!Files.isDirectory(Path.of(directory()))) {
      throw startFailure("no such directory: " + directory());
    }
  }

  private Path executable(String name) {
    if (name.contains("/")) {
      Path file = Path.of(directory()).resolve(name);
      if (!Files.isRegularFile(file)) {
        throw startFailure("exec: \"" + name + "\": no such file or directory");
      }
      if (!Files.isExecutable(file)) {
        throw startFailure("exec: \"" + name + "\": permission denied");
      }
      return file;
    }
    for (String directory : variables().getOrDefault("PATH", PATH).split(":")) {
      Path file = Path.of(directory).resolve(name);
      if (!name.isEmpty() && Files.isRegularFile(file) && Files.isExecutable(file)) {
        return file;
      }
    }
    throw startFailure("exec: \"" + name + "\": executable file not found in $PATH");
  }

  private List<String> userSwitch(String user) {
    if (!OwnUser.isRoot()) {
      throw startFailure("cannot become user " + user + ": the agent does not run as root");
    }
    if (!Files.isExecutable(setpriv)) {
      throw startFailure(
          "cannot become user "
              + user
              + ": "
              + setpriv
              + " is missing: install util-linux on this node, or run the service as root"
              + " (--user root)");
    }
    String[] parts = user.split(":", 2);
    String group = parts.length == 2 ? parts[1] : Passwd.groupOf(parts[0]).orElse("0");
    return List.of(
        setpriv.toString(), "--reuid=" + parts[0], "--regid=" + group, "--clear-groups", "--");
  }

  private static EngineFailure startFailure(String why) {
    return EngineFailure.fatal("starting container failed: " + why);
  }
}
