package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshDevices;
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

/** One running {@code dnsmasq} and the content that it has loaded. Confined to one thread. */
final class Resolver {
  /** For this long after an update, a busy resolver that views share is assumed to be loading. */
  private static final Duration MAX_LOAD_TIME = Duration.ofSeconds(10);

  private final ResolverFiles files;
  private final ProcessHandle process;
  private final int port;
  private final Path pidFile;

  /** The loaded content. Empty if unknown: the last agent may have died before its SIGHUP. */
  private Optional<Content> loaded = Optional.empty();

  private Optional<Overrides> overrides = Optional.empty();
  private long loadedNanos = System.nanoTime() - MAX_LOAD_TIME.toNanos();

  /** Its {@code toString} is hashed into file names: a rename restarts running resolvers. */
  record Role(NameView view, boolean shared) {}

  /**
   * The input from which a resolver's files are generated.
   *
   * @param sharedZone the zone of the shared resolver to which it forwards, at {@code port}
   */
  record Content(Role role, Zone zone, Optional<Zone> sharedZone, int port) {}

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

  boolean needsUpdate(Content content) {
    return !loaded.equals(Optional.of(content)) && process.isAlive();
  }

  /** Whether dnsmasq still loads an update. More updates would queue up and block its answers. */
  boolean isLoading() {
    return loaded.filter(content -> content.role().shared()).isPresent()
        && System.nanoTime() - loadedNanos < MAX_LOAD_TIME.toNanos()
        && Dnsmasq.isBusy(process);
  }

  /**
   * Writes the files and returns whether a SIGHUP is needed. Call {@link #markLoaded} afterwards.
   */
  boolean write(Dnsmasq program, Content content) {
    Optional<Content> before = loaded;
    loaded = Optional.empty();
    Optional<Map<Integer, String>> parts =
        content.role().shared()
            ? before.flatMap(old -> content.zone().partsSince(old.zone()))
            : Optional.empty();
    if (parts.isPresent()) {
      return files.writeParts(parts.get(), program.uid());
    }
    overrides = content.sharedZone().map(shared -> content.zone().overrides(shared, overrides));
    return writeAll(program, content, overrides, files) || before.isEmpty();
  }

  void markLoaded(Content content) {
    loaded = Optional.of(content);
    loadedNanos = System.nanoTime();
  }

  static void writeInitial(Dnsmasq program, Content content, ResolverFiles to) {
    writeAll(
        program,
        content,
        content.sharedZone().map(shared -> content.zone().overrides(shared, Optional.empty())),
        to);
  }

  void stop() {
    // Conntrack would keep sending open sockets to this port, which is closed or reused.
    Programs.run("conntrack -D -p udp --orig-port-dst 53 --reply-port-src " + port);
    process.destroyForcibly();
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
    List<String> upstreams =
        content.sharedZone().isPresent()
            ? List.of(MeshDevices.HOST + "#" + content.port())
            : view.outside();
    String local =
        program.canRefuse() && view.outside().isEmpty()
            ? zone.withoutAddress()
            : zone.localOnlyLines(program.canRefuse(), view.isOfDnsRedirect());
    return to.write(
        zone.hosts(),
        upstreams.stream().map(server -> "server=" + server + "\n").collect(Collectors.joining())
            + local,
        program.uid());
  }
}
