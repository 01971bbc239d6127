package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A Docker Engine of the test's own: in a directory and a network of its own, so that it neither
 * sees nor disturbs another one on this machine. Needs root, dockerd, unshare, iproute2 and a
 * static busybox for an image.
 */
final class LocalDockerd {
  static final String IMAGE = "waggle-test:latest";
  private static final Duration START_LIMIT = Duration.ofSeconds(120);

  private final Path directory;
  private final List<String> options;

  /** The prefix of the engine's command line. */
  private final List<String> wrapper;

  private Process process;

  private LocalDockerd(Path directory, List<String> wrapper, List<String> options) {
    this.directory = directory;
    this.wrapper = wrapper;
    this.options = options;
  }

  /** Returns why no engine can start on this machine, or empty if one can. */
  static Optional<String> missing() {
    if (!"root".equals(System.getProperty("user.name"))) {
      return Optional.of("not root");
    }
    return Stream.of("dockerd", "unshare", "ip", "iptables", "busybox", "tar", "docker")
        .filter(tool -> find(tool).isEmpty())
        .findFirst()
        .map(tool -> tool + " is not installed");
  }

  /** Starts an engine below {@code /tmp}: the path of a socket must be short. */
  static LocalDockerd start(String... options) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("waggle-dockerd");
    return started(new LocalDockerd(directory, List.of(), List.of(options)));
  }

  /** Chooses the image store. An engine without containerd's ignores the choice. */
  static LocalDockerd startWithStore(boolean containerd, Path scratch)
      throws IOException, InterruptedException {
    String json = "{\"features\":{\"containerd-snapshotter\":" + containerd + "}}";
    return start(
        "--config-file", Files.writeString(scratch.resolve("daemon.json"), json).toString());
  }

  /** Starts an engine with {@code userns-remap} and private subuid and subgid files. */
  static LocalDockerd startRemapped() throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("waggle-dockerd");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    Files.writeString(directory.resolve("subuid"), "daemon:300000:65536\n");
    Files.writeString(directory.resolve("subgid"), "daemon:400000:65536\n");
    String script = "for f in subuid subgid; do mount --bind \"$0/$f\" /etc/$f; done; exec \"$@\"";
    List<String> wrapper =
        List.of(
            "unshare", "--mount", "--propagation=slave", "sh", "-ec", script, directory.toString());
    return started(new LocalDockerd(directory, wrapper, List.of("--userns-remap", "daemon")));
  }

  /** Starts an engine that sees a private tmpfs in this subdirectory, not the test's files. */
  static LocalDockerd startWithOwn(String name) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("waggle-dockerd");
    String own = Files.createDirectory(directory.resolve(name)).toString();
    String script = "mount -t tmpfs tmpfs \"$0\"; exec \"$@\"";
    return started(
        new LocalDockerd(
            directory,
            List.of("unshare", "--mount", "--propagation=slave", "sh", "-ec", script, own),
            List.of()));
  }

  private static LocalDockerd started(LocalDockerd dockerd)
      throws IOException, InterruptedException {
    try {
      dockerd.launch();
      dockerd.importImage();
      return dockerd;
    } catch (IOException | InterruptedException | RuntimeException e) {
      dockerd.close();
      throw e;
    }
  }

  URI address() {
    return URI.create("unix://" + directory.resolve("docker.sock"));
  }

  Path directory() {
    return directory;
  }

  /** Returns the command prefix that runs a program in the engine's network namespace. */
  List<String> intoItsNetwork() {
    return List.of("nsenter", "--net", "--target", Long.toString(process.pid()));
  }

  /** Runs a script whose {@code docker} uses this engine, and returns its output. */
  String sh(String script) throws Exception {
    ProcessBuilder shell =
        new ProcessBuilder(
                Stream.concat(intoItsNetwork().stream(), Stream.of("sh", "-ec", script)).toList())
            .directory(directory().toFile())
            .redirectErrorStream(true);
    shell
        .environment()
        .putAll(
            Map.of(
                "DOCKER_HOST",
                address().toString(),
                "DOCKER_CONFIG",
                directory().resolve("client").toString()));
    Process started = shell.start();
    String output =
        new String(started.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(started.waitFor()).as("%s: %s", script, output).isZero();
    return output;
  }

  DockerClient client() {
    var config =
        DefaultDockerClientConfig.createDefaultConfigBuilder()
            .withDockerHost(address().toString())
            .withDockerConfig(directory.toString())
            .build();
    return DockerClientImpl.getInstance(
        config, new ZerodepDockerHttpClient.Builder().dockerHost(config.getDockerHost()).build());
  }

  /** Stops the engine and its containers, and starts it again on the same data. */
  void restart() throws IOException, InterruptedException {
    stop();
    launch();
  }

  /** Stops the engine and removes its mounts and files. */
  void close() throws IOException, InterruptedException {
    stop();
    run("sh", "-c", "grep -o \" $0/[^ ]*\" /proc/mounts | sort -r | xargs -r umount -l", directory);
    run("rm", "-rf", directory.toString());
  }

  private void launch() throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "unshare",
                "--net",
                "sh",
                "-c",
                "ip link set lo up; exec dockerd --data-root \"$0/data\" --exec-root \"$0/exec\""
                    + " --pidfile \"$0/docker.pid\" -H \"unix://$0/docker.sock\" \"$@\"",
                directory.toString()));
    command.addAll(0, wrapper);
    command.addAll(options);
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve("dockerd.log").toFile()))
            .start();
    long end = System.nanoTime() + START_LIMIT.toNanos();
    while (!answers()) {
      if (System.nanoTime() > end || !process.isAlive()) {
        throw new IllegalStateException(
            "dockerd did not start: " + Files.readString(directory.resolve("dockerd.log")));
      }
      Thread.sleep(100);
    }
  }

  private boolean answers() throws IOException {
    try (DockerClient client = client()) {
      client.pingCmd().exec();
      return true;
    } catch (RuntimeException _) {
      return false;
    }
  }

  private void importImage() throws IOException, InterruptedException {
    Path root = Files.createDirectories(directory.resolve("image/bin")).getParent();
    Files.createDirectories(root.resolve("tmp"));
    Files.copy(find("busybox").orElseThrow(), root.resolve("bin/busybox"));
    for (String applet : List.of("sh", "sleep", "true", "test", "cat", "env", "nc", "touch")) {
      Files.createSymbolicLink(root.resolve("bin").resolve(applet), Path.of("busybox"));
    }
    Path tar = directory.resolve("image.tar");
    run("tar", "-C", root, "-cf", tar, ".");
    run("docker", "-H", address(), "import", tar, IMAGE);
  }

  private void stop() throws InterruptedException {
    process.destroy();
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }

  private static Optional<Path> find(String tool) {
    return Stream.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin")
        .map(directory -> Path.of(directory, tool))
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static void run(Object... command) throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(Stream.of(command).map(Object::toString).toList()).inheritIO().start();
      if (process.waitFor() != 0) {
        throw new IllegalStateException("failed: " + List.of(command));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
