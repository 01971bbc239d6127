package dev.waggle.it.chaos;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Hosts;
import dev.waggle.testing.PrivateRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One registry behind a password, on the loopback of each machine: only there it needs no TLS. */
public final class HostRegistries implements AutoCloseable {
  private final List<PrivateRegistry> servers = new ArrayList<>();
  private final Hosts hosts;
  private final Path directory;

  public HostRegistries(FaultSwarm swarm) throws IOException {
    hosts = swarm.hosts();
    directory = hosts.directory(1).resolve("registry");
    for (int host : swarm.machines()) {
      servers.add(
          PrivateRegistry.start(
              directory, 5000, List.of("nsenter", "--net=/run/netns/" + hosts.name(host))));
      StackUser.soon(() ->
          on(
              host,
              "docker --config %s login -u %s -p %s %s"
                  .formatted(directory, PrivateRegistry.USER, PrivateRegistry.PASSWORD, name())));
    }
    writeLogin(PrivateRegistry.USER);
  }

  public String name() {
    return servers.getFirst().name();
  }

  private String on(int host, String line) {
    return new Client(hosts.engineSocket(host)).shell(line).required();
  }

  String image(int build) {
    return name() + "/app:" + build;
  }

  /** Pushes an image, removes the local copy and returns the build's {@link #variables}. */
  String push(int build) {
    return push(build, build);
  }

  /** Moves the tag of an earlier build to this one. */
  String push(int build, int tag) {
    on(
        1,
        ("c=$(docker create busybox true) && docker commit -c 'ENV BUILD=%1$d' $c %2$s && docker rm $c"
                + " && docker --config %3$s push %2$s && docker rmi %2$s")
            .formatted(build, image(tag), directory));
    return variables(tag);
  }

  /** Returns a directory for {@code docker --config} that holds the credentials. */
  public Path configuration() {
    return directory;
  }

  /** The file with {@code USER:PASSWORD}, for a secret. */
  public Path login() {
    return directory.resolve("login");
  }

  /** Starts a machine's server again, after it has lost power. */
  public void launch(int host) throws IOException {
    servers.get(host - 1).launch();
  }

  /** Returns the environment variables that the stack file reads. */
  String variables(int build) {
    return "IMAGE=%s REGISTRY=%s LOGIN=%s".formatted(image(build), name(), login());
  }

  List<String> buildsOn(int host) {
    return on(host, "docker images --format '{{.Tag}}' " + name() + "/app")
        .lines()
        .sorted()
        .toList();
  }

  /** Changes the user name, so that the registry refuses the old credentials. */
  void changeLogin() throws IOException {
    Path users = directory.resolve("htpasswd");
    Files.writeString(users, Files.readString(users).replace(PrivateRegistry.USER, "successor"));
    writeLogin("successor");
  }

  private void writeLogin(String user) throws IOException {
    Files.writeString(login(), user + ":" + PrivateRegistry.PASSWORD + "\n");
  }

  @Override
  public void close() {
    servers.forEach(PrivateRegistry::close);
  }
}
