package dev.waggle.it.container;

import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jboss.arquillian.container.test.api.ContainerController;
import org.jboss.arquillian.container.test.api.Deployer;

/**
 * One node: Payara Micro with both applications, started by Arquillian with the settings that
 * {@code bin/waggle node} gives it.
 */
final class MicroNode {
  /** The node directory that {@code bin/waggle node} runs. arquillian.xml uses it, too. */
  static final Path NODE_DIR = Path.of(System.getProperty("waggle.node.dir"));

  /** The manager's archive: this name puts it at the context root /. */
  static final String MANAGER = "ROOT.war";

  private final String name;
  private final Path dataDir;
  private final int clusterPort;
  private final int serverPort;

  /**
   * @param name the name of the container in arquillian.xml and of the deployment
   * @param dir a short path: a socket's path has 100 bytes at most
   */
  MicroNode(String name, Path dir) {
    this.name = name;
    this.dataDir = dir.resolve(name);
    this.clusterPort = FreePorts.inARow(3);
    this.serverPort = clusterPort + 2;
  }

  static String hostnameOption(String name) {
    return "-Dwaggle.hostname=" + name;
  }

  String name() {
    return name;
  }

  int serverPort() {
    return serverPort;
  }

  Path dataDir() {
    return dataDir;
  }

  String clusterAddress() {
    return "127.0.0.1:" + clusterPort;
  }

  /** The node's API socket, as the docker command uses it. */
  UnixHttp api() {
    return new UnixHttp(dataDir.resolve("waggle.sock"));
  }

  /** Returns when the server has deployed both applications; the listeners open a little later. */
  void start(ContainerController controller, Deployer deployer) {
    Path temp = dataDir.resolve("tmp");
    Trees.delete(temp);
    try {
      Files.createDirectories(temp);
      // The adapter splits its options at spaces, and the checkout's path may have one.
      for (String file : List.of("pre.asadmin", "agent.war")) {
        Files.copy(NODE_DIR.resolve(file), temp.resolve(file));
      }
      // Payara gives up if the machine's name does not resolve.
      String machine = Files.readString(Path.of("/proc/sys/kernel/hostname"));
      Files.writeString(temp.resolve("hosts"), "127.0.0.1 localhost " + machine);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    controller.start(name, settings(temp));
    deployer.deploy(name);
  }

  private Map<String, String> settings(Path temp) {
    return Map.of(
        // Otherwise the adapter passes --nocluster, which overrides --nohazelcast and opens a port.
        "clusterEnabled",
        "true",
        "randomHttpPort",
        "false",
        "autoBindHttp",
        "false",
        "startupTimeoutInSeconds",
        "300",
        "outputToConsole",
        System.getProperty("waggle.it.console", "false"),
        "cmdOptions",
        String.join(" ", jvmOptions(temp)),
        "extraMicroOptions",
        String.join(" ", serverOptions(temp)));
  }

  private List<String> jvmOptions(Path temp) {
    List<String> options =
        new ArrayList<>(
            List.of(
                "-Xms192m",
                "-Xmx192m",
                "-XX:+UseTransparentHugePages",
                // A node's class archive spares it this, too.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-XX:+UseSerialGC",
                "-Xss512k",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dorg.glassfish.startupThreadPolicy=USE_NO_THREADS",
                "-Djava.io.tmpdir=" + temp,
                "-Djdk.net.hosts.file=" + temp.resolve("hosts"),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dwaggle.exit.on.failure=true",
                "-Dwaggle.data.dir=" + dataDir,
                "-Dwaggle.listen=" + clusterAddress(),
                "-Dwaggle.runtime=process",
                hostnameOption(name)));
    return options;
  }

  private List<String> serverOptions(Path temp) {
    return List.of(
        "--nohazelcast",
        "--disablephonehome",
        "--port",
        String.valueOf(serverPort),
        "--maxhttpthreads",
        "64",
        "--minhttpthreads",
        "8",
        "--prebootcommandfile",
        temp.resolve("pre.asadmin").toString(),
        "--deploy",
        temp.resolve("agent.war") + ":/agent");
  }
}
