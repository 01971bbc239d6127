package dev.waggle.it.compat;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.model.net.HostAndPort;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Machines of a test's own, each with an address, a host name and a Docker Engine: network
 * namespaces, made by {@code tools/hosts}. They are numbered from 1.
 */
public final class Hosts {
  /** A path that is private to each machine. All other paths are shared, as on NFS. */
  public static final Path SRV = Path.of("/srv");

  private final Path script;
  private final String prefix;
  private final String network;
  private final Path dir;
  private final boolean engines;
  private final String enginePath;

  /**
   * Describes machines with an engine each.
   *
   * @param prefix the prefix of the machines' names; short, because device names include it
   * @param network the first three bytes of the addresses, or {@code fd00:55:} for IPv6 only
   * @param dir the directory for their files; short, because it holds Unix sockets
   */
  public Hosts(Path script, String prefix, String network, Path dir) {
    this(script, prefix, network, dir, true, "");
  }

  private Hosts(
      Path script, String prefix, String network, Path dir, boolean engines, String enginePath) {
    this.script = script;
    this.prefix = prefix;
    this.network = network;
    this.dir = dir;
    this.engines = engines;
    this.enginePath = enginePath;
  }

  /** The same machines with this engine, and not the first on the PATH. */
  public Hosts with(Path dockerd) {
    // Debian has dockerd in sbin and containerd in bin.
    Path sbin = dockerd.getParent();
    return new Hosts(script, prefix, network, dir, true, sbin + ":" + sbin.resolveSibling("bin"));
  }

  /** Like the constructor, but for machines without engines, which start at once. */
  public static Hosts bare(Path script, String prefix, String network, Path dir) {
    return new Hosts(script, prefix, network, dir, false, "");
  }

  /** Skips the test, with the reason, unless it runs as root and has the required programs. */
  public static void assumePossible() throws IOException {
    assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0), "needs root");
    assumeInstalled(
        "docker",
        "dockerd",
        "ip",
        "iptables",
        "busybox",
        "nsenter",
        "unshare",
        "setsid",
        "python3");
    assumeInstalled("nft", "conntrack", "dnsmasq");
  }

  /** Skips the test unless all these programs are there. */
  public static void assumeInstalled(String... programs) {
    for (String program : programs) {
      assumeTrue(onPath(program), program + " is not installed");
    }
  }

  /** Checks the prerequisites of an explicitly requested test: fails instead of skipping. */
  public static void require(String... programs) throws IOException {
    try {
      assumePossible();
      assumeInstalled(programs);
    } catch (TestAbortedException e) {
      throw new AssertionError("this cannot run here: " + e.getMessage(), e);
    }
  }

  private static boolean onPath(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(dir -> Files.isExecutable(Path.of(dir, program)));
  }

  public boolean haveEngines() {
    return engines;
  }

  /** Creates and starts {@code count} machines. */
  public void up(int count) {
    if (!HostsLock.take(lock())) {
      throw new AssertionError("another test run uses the hosts " + prefix + ": wait for its end");
    }
    tool("down"); // cleans up after a killed run
    if (engines) {
      tool("up", String.valueOf(count));
      tool("image");
    } else {
      tool("up", String.valueOf(count), "--bare");
    }
  }

  /** Adds machines with an engine, up to this number. */
  public void add(int count) {
    tool("up", String.valueOf(count));
  }

  /**
   * Creates machines that have {@link #traffic} as a program and as an image. Adds one machine
   * without an engine, which is the nameserver for all.
   */
  public void upWithOutside(int count) throws IOException {
    up(count);
    if (engines) {
      tool("traffic");
    }
    tool("up", String.valueOf(count + 1), "--bare");
    Files.copy(script.resolveSibling("traffic"), traffic());
    for (int host = 1; host <= count + 1; host++) {
      Files.writeString(
          directory(host).resolve("resolv.conf"), "nameserver " + address(count + 1) + "\n");
    }
  }

  /** A copy of {@code tools/traffic} that every user may run. */
  public Path traffic() {
    return directory(1).resolve("traffic");
  }

  public String name(int host) {
    return prefix + host;
  }

  public String address(int host) {
    return network + (network.endsWith(":") ? ":" : ".") + host;
  }

  /** Returns {@code ADDR:PORT}. */
  public String address(int host, int port) {
    return new HostAndPort(address(host), String.valueOf(port)).toString();
  }

  public Path directory(int host) {
    return dir.resolve(name(host));
  }

  /** Returns the directory that the machine sees as {@link #SRV}. It survives a power cut. */
  public Path srv(int host) {
    return directory(host).resolve("srv");
  }

  public Path engineSocket(int host) {
    return directory(host).resolve("docker.sock");
  }

  /** Kills every process of the machine and disconnects it from the network. */
  public void powerOff(int host) {
    tool("poweroff", name(host));
  }

  /** Starts the machine and its engine, but no node. */
  public void powerOn(int host) {
    tool("poweron", name(host));
  }

  /** Clears the network devices, routes and rules of a machine that is off, like a reboot. */
  public void wipe(int host) {
    tool("wipe", name(host));
  }

  /** Starts the engine of a machine again. */
  public void startEngine(int host) {
    tool("engine", name(host));
  }

  /** Makes the socket of a stopped engine refuse connections until the engine starts again. */
  public void releaseEngineSocket(int host) {
    tool("release", name(host));
  }

  /** Disconnects the machine from the network. Its processes keep running. */
  public void unplug(int host) {
    tool("unplug", name(host));
  }

  public void plug(int host) {
    tool("plug", name(host));
  }

  /** Drops all packets between two machines. Both still reach all others. */
  public void cut(int one, int other) {
    tool("cut", name(one), name(other));
  }

  public void mend(int one, int other) {
    tool("mend", name(one), name(other));
  }

  /** Drops all packets from one machine to another. */
  public void cutOneWay(int from, int to) {
    tool("cut1", name(from), name(to));
  }

  public void mendOneWay(int from, int to) {
    tool("mend1", name(from), name(to));
  }

  /**
   * Degrades the machine's network link.
   *
   * @param how such as {@code loss=20}; see {@code tools/hosts}
   */
  public void impair(int host, List<String> how) {
    tool(Stream.concat(Stream.of("impair", name(host)), how.stream()).toArray(String[]::new));
  }

  /** Undoes {@link #impair}. */
  public void repair(int host) {
    tool("heal", name(host));
  }

  /** Restarts the machine with a limit on its memory. {@code tools/hosts} says what counts. */
  public void limit(int host, int megabytes) {
    powerOff(host);
    tool("limit", name(host), String.valueOf(megabytes));
    powerOn(host);
  }

  /** Returns what a machine uses of its {@link #limit}, without the page cache. */
  public int megabytesUsed(int host) {
    List<String> line = List.of(script.toString(), "memory", name(host));
    return Integer.parseInt(new Command(line, environment()).run().required().strip());
  }

  /** Mounts a private disk at the directory. It loses unsynced writes in a {@link #blackout}. */
  public void addDisk(int host, Path directory) {
    tool("disk", name(host), directory.toString());
  }

  public void addDisk(int host, Path directory, int gigabytes) {
    tool("disk", name(host), directory.toString(), String.valueOf(gigabytes));
  }

  /**
   * Cuts the power of all machines at once, then starts them with their engines but no nodes. Their
   * disks lose the data that the kernel had not yet written.
   */
  public void blackout() {
    tool("blackout");
  }

  /** Like {@link #blackout}, with a {@link #wipe} of each machine. */
  public void blackoutAndWipe() {
    tool("blackout", "--wipe");
  }

  /** Wraps a command so that it runs outside the machines, where no fault kills it. */
  public List<String> outside(List<String> command) {
    return Stream.concat(Stream.of(script.toString(), "outside"), command.stream()).toList();
  }

  /** Wraps a command so that it runs on the machine. */
  public List<String> on(int host, List<String> command) {
    List<String> line = new ArrayList<>(List.of(script.toString(), "run", name(host)));
    line.addAll(command);
    return line;
  }

  public Map<String, String> environment() {
    return Map.of(
        "PULL_BASE", // of the recipes' builds: these machines reach no registry
        "false",
        "HOSTS_PREFIX",
        prefix,
        "HOSTS_NET",
        network,
        "HOSTS_DIR",
        dir.toString(),
        "HOSTS_ENGINE_PATH",
        enginePath);
  }

  private void tool(String... arguments) {
    List<String> line = new ArrayList<>(List.of(script.toString()));
    line.addAll(List.of(arguments));
    new Command(line, environment()).run().required();
  }

  /** Ends every process of the machines and removes their files, if this JVM has made them. */
  public void down() {
    if (HostsLock.isHeld(lock())) {
      try {
        tool("down");
      } finally {
        HostsLock.release(lock());
      }
    }
  }

  private Path lock() {
    return dir.resolveSibling(dir.getFileName() + ".lock");
  }

  /** Copies the logs that are in a machine's directory, or in the given one below it. */
  void keepLogs(int host, String below, Path to) throws IOException {
    Path from = directory(host).resolve(below);
    if (!Files.isDirectory(from)) {
      return;
    }
    Path target = Files.createDirectories(to.resolve(name(host)));
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(Hosts::isLog).toList()) {
        Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private static boolean isLog(Path file) {
    return Files.isRegularFile(file) && file.toString().matches(".*\\.(log|out)(\\.\\d+)?");
  }
}
