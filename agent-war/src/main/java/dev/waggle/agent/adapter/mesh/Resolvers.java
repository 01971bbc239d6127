package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.adapter.mesh.Resolver.Content;
import dev.waggle.agent.adapter.mesh.Resolver.Role;
import dev.waggle.agent.core.mesh.MeshDevices;
import dev.waggle.agent.core.names.DnsCatalog;
import dev.waggle.agent.core.names.NameView;
import dev.waggle.agent.core.network.NetworkFailure;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one {@code dnsmasq} per view, the names that a group of containers can resolve. For large
 * networks they forward to a shared one. The processes outlive the JVM, so that DNS works while the
 * node restarts, and are found again by their pid files.
 */
final class Resolvers {
  /** Above the kernel's ephemeral port range. */
  private static final int FIRST_PORT = 61053;

  private static final Pattern PID_FILE = Pattern.compile("(names-[0-9a-f-]{36})-([0-9]+)\\.pid");

  private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(5);
  static final String NO_WATCH =
      "dnsmasq got no inotify watch: raise fs.inotify.max_user_watches and restart this node";

  private final Path directory;

  /** All running resolvers, by file name. */
  private final Map<String, Resolver> running = new HashMap<>();

  /** The resolvers in use, shared ones first. */
  private final Map<Role, Resolver> used = new LinkedHashMap<>();

  private final ResolverUpgrades upgrades = new ResolverUpgrades(running);
  private final Set<String> troubles = new TreeSet<>();
  private Set<Resolver> usedBefore = new HashSet<>();

  /** Whether inotify has failed. Not retried: each try blocks for {@link #WATCH_TIMEOUT}. */
  private boolean lacksWatches;

  Resolvers(Path directory) {
    this.directory = directory;
  }

  /**
   * Starts the missing resolvers. A failure skips that view and is added to {@link #troubles}.
   *
   * @param repair whether to check which ones run
   * @return the port of each view
   */
  Map<NameView, Integer> start(
      Dnsmasq program, Set<NameView> views, DnsCatalog catalog, boolean repair) {
    if (repair) {
      findRunning();
      upgrades.findOutdated();
    }
    troubles.clear();
    usedBefore = new HashSet<>(used.values());
    used.clear();
    for (NameView shared :
        views.stream().flatMap(view -> catalog.sharedView(view).stream()).distinct().toList()) {
      if (program.canRefuse()) {
        ensureRunning(
            program,
            new Role(shared, true),
            catalog,
            "names of a large network are slow to update: ");
      }
    }
    Map<NameView, Integer> found = new HashMap<>();
    for (NameView view : views) {
      ensureRunning(program, new Role(view, false), catalog, "DNS for services does not work: ")
          .ifPresent(resolver -> found.put(view, resolver.port()));
    }
    upgrades.trouble().ifPresent(troubles::add);
    return found;
  }

  /** Returns the ports of all running resolvers, in use or not. */
  Set<Integer> ports() {
    return running.values().stream().map(resolver -> resolver.port()).collect(Collectors.toSet());
  }

  Set<String> troubles() {
    return troubles;
  }

  /**
   * Updates the resolvers' names.
   *
   * @param repair whether to stop unused resolvers; those just in use may finish their queries
   * @return whether a resolver was still loading, so that the call must be repeated soon
   */
  boolean update(Dnsmasq program, DnsCatalog catalog, boolean repair) {
    // Shared resolvers go last, so that a stack's own names already override their new ones.
    boolean postponed = updateEach(program, catalog, role -> !role.shared());
    postponed |= updateEach(program, catalog, Role::shared);
    if (repair) {
      usedBefore.addAll(used.values());
      usedBefore.addAll(upgrades.replaced());
      stopAllBut(usedBefore);
    }
    return postponed;
  }

  private boolean updateEach(Dnsmasq program, DnsCatalog catalog, Predicate<Role> roleFilter) {
    List<ProcessHandle> outdated = new ArrayList<>();
    Map<Resolver, Content> updated = new HashMap<>();
    boolean postponed = false;
    try {
      for (Map.Entry<Role, Resolver> one : used.entrySet()) {
        Resolver resolver = one.getValue();
        Content content = content(one.getKey(), catalog);
        if (!roleFilter.test(one.getKey()) || !resolver.needsUpdate(content)) {
          continue;
        }
        if (resolver.isLoading()) {
          postponed = true;
        } else {
          if (resolver.write(program, content)) {
            outdated.add(resolver.process());
          }
          updated.put(resolver, content);
        }
      }
    } finally {
      Dnsmasq.reload(outdated);
    }
    updated.forEach(Resolver::markLoaded);
    return postponed;
  }

  void remove() {
    findRunning();
    used.clear();
    stopAllBut(Set.of());
  }

  private Optional<Resolver> ensureRunning(
      Dnsmasq program, Role role, DnsCatalog catalog, String errorPrefix) {
    List<String> options = program.options(role.view().outside().size());
    // The file name depends on the options, so an older version's resolvers get replaced.
    String kind = role.toString() + options + (role.shared() ? "parts by address" : "");

    try {
      Resolver resolver =
          upgrades.resolver(kind, name -> start(program, name, options, role, catalog));
      used.put(role, resolver);
      return Optional.of(resolver);
    } catch (NetworkFailure e) {
      troubles.add(errorPrefix + e.text());
      return Optional.empty();
    }
  }

  private Resolver start(
      Dnsmasq program, String name, List<String> common, Role role, DnsCatalog catalog) {
    if (role.shared() && lacksWatches) {
      throw new NetworkFailure(NO_WATCH);
    }
    ResolverFiles files = new ResolverFiles(directory, name);
    Content content = content(role, catalog);
    List<String> options = new ArrayList<>(common);
    options.addAll(files.options(role.shared()));
    try {
      Resolver.writeInitial(program, content, files);
      int port = freePort();
      Path pidFile = directory.resolve(name + "-" + port + ".pid");
      ProcessHandle process = Dnsmasq.start(options, port, pidFile);
      if (role.shared() && Dnsmasq.lacksWatch(Path.of("/proc/" + process.pid()), WATCH_TIMEOUT)) {
        lacksWatches = true;
        process.destroyForcibly();
        HostFiles.delete(pidFile);
        throw new NetworkFailure(NO_WATCH);
      }
      Resolver resolver = new Resolver(files, process, port, pidFile);
      resolver.markLoaded(content);
      return resolver;
    } catch (NetworkFailure e) {
      files.delete();
      throw e;
    }
  }

  private Content content(Role role, DnsCatalog catalog) {
    Optional<NameView> shared = role.shared() ? Optional.empty() : catalog.sharedView(role.view());
    Optional<Resolver> sharedResolver = shared.map(view -> used.get(new Role(view, true)));
    return new Content(
        role,
        catalog.zone(role.view()),
        sharedResolver.isPresent() ? shared.map(catalog::zone) : Optional.empty(),
        sharedResolver.map(resolver -> resolver.port()).orElse(0));
  }

  /** A running resolver's port counts as taken even if it listens on another address. */
  private int freePort() {
    Set<Integer> taken = ports();
    for (int port = FIRST_PORT; port <= 0xffff; port++) {
      if (!taken.contains(port) && isFree(new InetSocketAddress(MeshDevices.HOST, port))) {
        return port;
      }
    }
    throw new NetworkFailure(
        "cannot bind port " + FIRST_PORT + " or higher on " + MeshDevices.HOST);
  }

  private static boolean isFree(InetSocketAddress where) {
    try (DatagramSocket udp = new DatagramSocket(where);
        Socket tcp = new Socket()) {
      tcp.bind(where);
      return udp.isBound();
    } catch (IOException _) {
      return false;
    }
  }

  private void findRunning() {
    Map<String, Resolver> previous = new HashMap<>(running);
    running.clear();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Matcher parts = PID_FILE.matcher(String.valueOf(file.getFileName()));
        if (parts.matches()) {
          String name = parts.group(1);
          ResolverFiles ownFiles = new ResolverFiles(directory, name);
          Optional<ProcessHandle> process = HostFiles.process(file);
          if (process.isEmpty()) {
            ownFiles.delete();
            HostFiles.delete(file);
          } else {
            running.put(
                name,
                Optional.ofNullable(previous.get(name))
                    .filter(same -> same.process().equals(process.get()))
                    .orElseGet(() ->
                        new Resolver(
                            ownFiles, process.get(), Integer.parseInt(parts.group(2)), file)));
          }
        }
      }
    } catch (IOException e) {
      throw new NetworkFailure("cannot read " + directory + ": " + e, e);
    }
  }

  private void stopAllBut(Set<Resolver> kept) {
    for (Resolver resolver : List.copyOf(running.values())) {
      if (!kept.contains(resolver)) {
        running.values().remove(resolver);
        resolver.stop();
      }
    }
  }
}
