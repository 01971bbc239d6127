package dev.waggle.up;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The main class of a node's JVM: runs the preflight checks, gives the server a directory of its
 * own, and starts it on this thread. The server's libraries are this JVM's class path, so that
 * their classes come out of the class archive ({@code bin/waggle prepare}); nothing here may need a
 * library that the server has too.
 *
 * <p>Arguments: those of {@link Preflight}, {@code server=DIR}, where the build has unpacked the
 * server, {@code root=DIR}, the checkout or installation, {@code typed=COMMAND}, how its user calls
 * the script, {@code in-memory=PREFIX} for {@link RunDirectory#sweepMemory}, and {@code
 * archive=FILE}, the class archive if it is missing; then {@code --} and the server's arguments.
 * Exit status 1 and one line on standard error if the node cannot start.
 */
public final class NodeLauncher {
  private static final String SERVER = "fish.payara.micro.impl.PayaraMicroImpl";

  /** Where the server finds the jar whose manifest lists its libraries, and where they are. */
  private static final String BOOT_JAR = "fish.payara.micro.BootJar";

  private static final String LIBRARIES = "fish.payara.micro.UnpackDir";

  /** The server's directories of which each run gets its own writable copy. */
  private static final List<String> PER_RUN_DIRECTORIES = List.of("config", "lib");

  private static final Pattern WAR = Pattern.compile("(.*/([a-z]+)\\.war)(:.*)");

  /** How long {@link StartAnnouncer} outlasts the server's start, so that the leader sees it. */
  private static final int ANNOUNCED_SECONDS = 10;

  private NodeLauncher() {}

  public static void main(String[] arguments) {
    int dashes = Arrays.asList(arguments).indexOf("--");
    Map<String, String> settings = Arguments.settings(Arrays.copyOf(arguments, dashes));
    Path data = Path.of(settings.getOrDefault("data", "."));
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try {
      RunDirectory run = RunDirectory.acquire(data, temporary);
      run.holdUntilExit();
      Optional.ofNullable(settings.get("in-memory")).map(Path::of).ifPresent(run::sweepMemory);
      Preflight preflight = new Preflight(settings);
      preflight.check();
      preflight.warning().ifPresent(Console::print);
      StartAnnouncer announcer = StartAnnouncer.open(data);
      Console.print(
          "starting a node in " + data + " (log: " + data.resolve("log/server.0.log") + ")");
      if (settings.containsKey("archive")) {
        Console.print(
            "no class archive for this build and this Java: run "
                + settings.getOrDefault("typed", "waggle")
                + " prepare for a faster start");
      }
      Path server = Path.of(settings.getOrDefault("server", "."));
      if (!temporary.startsWith(data)) {
        Console.print(
            "the disk of "
                + data
                + " is full or nearly so: this run keeps its temporary files in "
                + temporary);
      }
      FullCollections.runWhenHeapGrows();
      NativeCrypto.installInBackground(server.resolveSibling("lib"));
      Path root = rootDirectory(server, temporary.resolve("server"));
      String[] serverArgs =
          unpackWars(Arrays.copyOfRange(arguments, dashes + 1, arguments.length), data, temporary);
      StartGuard.watch(data);
      ReadyNotice.sendWhenReady(
          data, settings.getOrDefault("root", ""), settings.getOrDefault("engine", ""));
      System.setProperty(LIBRARIES, server.toString());
      System.setProperty(BOOT_JAR, server.resolve("launch-micro.jar").toFile().toURI().toString());
      int port = ServerPorts.first(data, ThreadLocalRandom.current().nextInt());
      start(root, port, serverArgs, warNames(arguments));
      TimeUnit.SECONDS.sleep(ANNOUNCED_SECONDS);
      announcer.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (CannotStart e) {
      Console.print(e.line());
      // If locking the data directory failed, no shutdown hook removes this directory.
      temporary.toFile().delete();
      System.exit(1);
    }
  }

  /**
   * Creates a fresh root directory for this run. The server records its deployments there, so it
   * would load each WAR twice if the directory were reused.
   */
  static Path rootDirectory(Path server, Path root) {
    try {
      Files.createDirectories(root);
      for (String name : PER_RUN_DIRECTORIES) {
        copy(server.resolve(name), root.resolve(name));
      }
      return root;
    } catch (IOException e) {
      throw new CannotStart("cannot write to " + root + ": " + e);
    }
  }

  /**
   * Unpacks each {@code --deploy NAME.war:CONTEXT} and returns the rewritten arguments. The new
   * paths are relative to the data (and working) directory, whose own path may contain a colon.
   */
  static String[] unpackWars(String[] arguments, Path data, Path run) {
    String[] changed = arguments.clone();
    for (int at = 1; at < arguments.length; at++) {
      Matcher war = WAR.matcher(arguments[at]);
      if (arguments[at - 1].equals("--deploy") && war.matches()) {
        Path directory = unpack(Path.of(war.group(1)), war.group(2), data, run);
        NativeTransport.install(data.resolve(directory), data);
        changed[at] = directory + war.group(3);
      }
    }
    return changed;
  }

  private static List<String> warNames(String[] arguments) {
    return Stream.of(arguments)
        .map(WAR::matcher)
        .filter(Matcher::matches)
        .map(war -> war.group(2))
        .toList();
  }

  /** Unpacks into the data directory or, if the disk is full, the in-memory run directory. */
  private static Path unpack(Path war, String name, Path data, Path run) {
    Path onDisk = RunDirectory.APPLICATIONS.resolve(name);
    try {
      UnpackedWar.reconcile(war, data.resolve(onDisk));
      return onDisk;
    } catch (CannotStart e) {
      if (run.startsWith(data)) {
        throw e;
      }
      UnpackedWar.reconcile(war, run.resolve(name));
      return run.resolve(name);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : (Iterable<Path>) all::iterator) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }

  private static String firstLine(@Nullable Throwable failure) {
    return String.valueOf(failure).lines().findFirst().orElse("");
  }

  private static void start(Path root, int port, String[] arguments, List<String> wars) {
    String[] all = Arrays.copyOf(arguments, arguments.length + 4);
    all[arguments.length] = "--rootdir";
    all[arguments.length + 1] = root.toString();
    all[arguments.length + 2] = "--port";
    all[arguments.length + 3] = Integer.toString(port);
    try {
      Class<?> server = Class.forName(SERVER);
      server.getMethod("main", String[].class).invoke(null, (Object) all);
      TemporaryLoaders.release();
      Deployments.require(wars, server);
    } catch (InvocationTargetException e) {
      // Standard output is DATA/log/server.out.
      e.printStackTrace(System.out);
      throw new CannotStart(
          "the server did not start, see log/server.out: " + firstLine(e.getCause()));
    } catch (ReflectiveOperationException e) {
      throw new CannotStart("no server is on the class path: " + e);
    }
  }
}
