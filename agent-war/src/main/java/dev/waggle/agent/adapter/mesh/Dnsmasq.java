package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshDevices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.node.host.Confinement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host's {@code dnsmasq}: how one is started, found again and ended.
 *
 * @param canRefuse whether it has {@code --filter-rr}, with which it answers AAAA and MX of its own
 *     names and can refuse the rest
 * @param user the user it runs as; {@code nobody} only as a fallback, since process tasks use that
 */
record Dnsmasq(boolean canRefuse, String user, int uid) {
  private static final Pattern VERSION = Pattern.compile("version 2\\.([0-9]{1,4})");
  private static final Pattern DELETED_CODE =
      Pattern.compile("(?m) r-xp [^/\\n]*/(?!memfd:|dev/).* \\(deleted\\)$");
  private static final int FIRST_WITH_FILTER = 90;
  private static final int NOBODY = 65534;
  private static final Duration POLL = Duration.ofMillis(10);

  private static final List<String> COMMON =
      List.of(
          "--conf-file=/dev/null",
          "--no-resolv",
          "--no-hosts",
          "--bind-interfaces",
          "--listen-address=" + MeshDevices.HOST,
          "--local-ttl=1",
          "--edns-packet-max=4096",
          "--dns-forward-max=1000");

  static Dnsmasq ofHost() {
    Matcher version = VERSION.matcher(Programs.run("dnsmasq --version").out());
    boolean canRefuse = version.find() && Integer.parseInt(version.group(1)) >= FIRST_WITH_FILTER;
    String passwd = "\n" + HostFiles.read(Path.of("/etc/passwd"));
    for (String user : List.of("dnsmasq", "nobody")) {
      Matcher entry = Pattern.compile("\n" + user + ":[^:]*:([0-9]{1,9}):").matcher(passwd);
      if (entry.find()) {
        return new Dnsmasq(canRefuse, user, Integer.parseInt(entry.group(1)));
      }
    }
    return new Dnsmasq(canRefuse, "nobody", NOBODY);
  }

  /**
   * Returns the command-line options, except those for files and the port.
   *
   * @param upstreams how many servers it forwards to
   */
  List<String> options(int upstreams) {
    List<String> options = new ArrayList<>(COMMON);
    options.add("--user=" + user);
    // The filter would also strip records from forwarded answers.
    options.addAll(
        canRefuse && upstreams == 0
            ? List.of("--filter-rr=AAAA,MX", "--cache-size=0")
            : List.of("--cache-size=10000"));
    if (upstreams > 1) {
      // Try servers in order, as Docker does, because the fastest may not know private names. Side
      // effect: the last server's refusal does not reach a client without EDNS.
      options.add("--strict-order");
      if (canRefuse) {
        // Else only a client's retry reaches the next server, and the engine gives up after 4 s.
        options.add("--fast-dns-retry=2000");
      }
    }
    return options;
  }

  /** Starts dnsmasq, and returns once it listens. */
  static ProcessHandle start(List<String> options, int port, Path pidFile) {
    List<String> command = new ArrayList<>(List.of(Programs.path("dnsmasq")));
    command.addAll(options);
    command.addAll(List.of("--port=" + port, "--pid-file=" + pidFile));
    // It logs each reload, too much for syslog, and makes itself the owner of any log file, even of
    // /dev/null. So it logs to a stderr that is discarded.
    List<String> quiet =
        new ArrayList<>(List.of("sh", "-c", "exec \"$@\" --log-facility=- 2>/dev/null", "sh"));
    quiet.addAll(command);
    if (!Programs.run(quiet, "").succeeded()) {
      command.set(0, "dnsmasq");
      Programs.ExitResult verboseRun =
          Programs.run(command, ""); // again with stderr, to get the error
      if (!verboseRun.succeeded()) {
        throw new NetworkFailure(failureReason(verboseRun, HostNeeds.CONFINEMENT));
      }
    }
    return HostFiles.process(pidFile)
        .orElseThrow(() -> new NetworkFailure("dnsmasq exited immediately"));
  }

  static String failureReason(Programs.ExitResult failed, Confinement confinement) {
    Optional<String> cause = confinement.dnsmasqProblem();
    return cause.isPresent() && failed.err().contains("Permission denied")
        ? cause.get() + ": " + Confinement.ALLOW_DNSMASQ
        : failed.errorLine();
  }

  /**
   * Whether dnsmasq got no inotify watch in time. It then runs, but reads nothing of {@code
   * --hostsdir}. It adds the watch only after {@link #start} may have returned.
   *
   * @param process its directory in {@code /proc}; false if that cannot be read
   */
  static boolean lacksWatch(Path process, Duration timeout) {
    long begin = System.nanoTime();
    while (true) {
      try (Stream<Path> open = Files.list(process.resolve("fdinfo"))) {
        String all = open.map(HostFiles::read).collect(Collectors.joining());
        if (all.isEmpty() || all.contains("inotify wd:")) {
          return false;
        }
      } catch (IOException | UncheckedIOException _) {
        return false;
      }
      if (System.nanoTime() - begin >= timeout.toNanos()) {
        return true;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** Whether the process is running or runnable right now. */
  static boolean isBusy(ProcessHandle process) {
    return HostFiles.read(Path.of("/proc", String.valueOf(process.pid()), "stat")).contains(") R ");
  }

  /** Whether an upgrade has replaced the program or a library that it runs. */
  static boolean isOutdated(ProcessHandle process) {
    return DELETED_CODE.matcher(HostFiles.read(Path.of("/proc/" + process.pid(), "maps"))).find();
  }

  /** Makes the processes reread their files. */
  static void reload(List<ProcessHandle> processes) {
    if (!processes.isEmpty()) {
      List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -HUP \"$@\"", "sh"));
      processes.forEach(process -> command.add(String.valueOf(process.pid())));
      Programs.run(command, "");
    }
  }
}
