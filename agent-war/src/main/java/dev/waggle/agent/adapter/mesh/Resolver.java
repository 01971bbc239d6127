package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.Wiring;
import dev.waggle.agent.core.names.NameView;
import dev.waggle.agent.core.names.Zone;
import dev.waggle.agent.core.names.Zone.Overrides;
import dev.waggle.agent.core.names.ZoneFiles;
import dev.waggle.agent.os.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** One {@code dnsmasq} that runs, and what it has been told. Confined to one thread. */
final class Resolver {
  /** For so long after it was told, a shared resolver that is busy is taken to be loading. */
  private static final Duration LOADING = Duration.ofSeconds(10);

  private final ResolverFiles files;
  private final ProcessHandle process;
  private final int port;
  private final Path pidFile;

  /** Empty while it is not known: whoever wrote the files may have ended before the signal. */
  private Optional<Content> told = Optional.empty();

  private Optional<Overrides> overrides = Optional.empty();
  private long toldNanos = System.nanoTime() - LOADING.toNanos();

  record Role(NameView view, boolean shared) {}

  /**
   * All that a resolver's files follow from.
   *
   * @param behind the zone of the shared resolver that it asks, at that port
   */
  record Content(Role role, Zone zone, Optional<Zone> behind, int port) {}

  Resolver(ResolverFiles files, ProcessHandle process, int port, Path pidFile) {
    this.files = files;
    this.process = process;
    this.port = port;
    this.pidFile = pidFile;
  }

  ProcessHandle process() {
    return process;
  }

  int port() {
    return port;
  }

  boolean lacks(Content content) {
    return !told.equals(Optional.of(content)) && process.isAlive();
  }

  /**
   * News would queue up behind what it loads, and it answers nothing until it has read them all.
   */
  boolean isLoading() {
    return told.filter(content -> content.role().shared()).isPresent()
        && System.nanoTime() - toldNanos < LOADING.toNanos()
        && Dnsmasq.isBusy(process);
  }

  /** Returns whether it must be signalled. Until {@link #has} it is not known what it holds. */
  boolean write(Dnsmasq program, Content content) {
    Optional<Content> before = told;
    told = Optional.empty();
    Optional<Map<Integer, String>> parts =
        before
            .filter(old -> content.role().shared())
            .flatMap(old -> content.zone().partsSince(old.zone()));
    if (parts.isPresent()) {
      return files.writeParts(parts.get(), program.uid());
    }
    overrides = content.behind().map(shared -> content.zone().overrides(shared, overrides));
    return writeAll(program, content, overrides, files) || before.isEmpty();
  }

  void has(Content content) {
    told = Optional.of(content);
    toldNanos = System.nanoTime();
  }

  /** The files with which a resolver starts. */
  static void writeFirst(Dnsmasq program, Content content, ResolverFiles to) {
    writeAll(
        program,
        content,
        content.behind().map(shared -> content.zone().overrides(shared, Optional.empty())),
        to);
  }

  void end() {
    // An open socket would stay with this port, and find nobody or the next resolver there.
    Programs.run("conntrack -D -p udp --orig-port-dst 53 --reply-port-src " + port);
    Dnsmasq.end(process);
    files.delete();
    HostFiles.delete(pidFile);
  }

  private static boolean writeAll(
      Dnsmasq program, Content content, Optional<Overrides> overrides, ResolverFiles to) {
    ZoneFiles zone = overrides.map(Overrides::files).orElseGet(content.zone()::files);
    NameView view = content.role().view();
    if (content.role().shared()) {
      to.writeAllParts(zone.parts(), program.uid());
      return true;
    }
    List<String> next =
        content.behind().isPresent() ? List.of(Wiring.HOST + "#" + content.port()) : view.outside();
    String local =
        program.canRefuse() && view.outside().isEmpty()
            ? zone.withoutAddress()
            : zone.known(program.canRefuse(), view.isOfDetour());
    return to.write(
        zone.hosts(),
        next.stream().map(server -> "server=" + server + "\n").collect(Collectors.joining())
            + local,
        program.uid());
  }
}
