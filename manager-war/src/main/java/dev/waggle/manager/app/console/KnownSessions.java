package dev.waggle.manager.app.console;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.ConsoleUsers;
import dev.waggle.manager.core.commands.session.LinkTerms;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.ConsoleSession;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The valid login links and console sessions that this manager knows, without a quorum: those in
 * its own copy of the state, and the local ones in its memory. Thread-safe; no call blocks.
 */
public final class KnownSessions implements ConsoleUsers {
  private static final Logger LOG = System.getLogger(KnownSessions.class.getName());
  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A session kept only in memory. It is valid only in the swarm in which it was created. */
  private record Local(ConsoleSession session, Optional<ClusterId> swarm) {}

  private final Supplier<Optional<ClusterState>> state;
  private final String hostname;
  private final InstantSource clock;
  private final Map<ConsoleSessionId, Local> local = new ConcurrentHashMap<>();
  private final PageKeys pageKeys = new PageKeys();
  private volatile Set<String> distrustedIds = Set.of();
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_INTERVAL_NANOS);

  /**
   * @param state as this manager has applied it; empty on a worker
   */
  public KnownSessions(
      Supplier<Optional<ClusterState>> state, String hostname, InstantSource clock) {
    this.state = state;
    this.hostname = hostname;
    this.clock = clock;
  }

  Stream<ConsoleSession> all() {
    Instant now = clock.instant();
    return state.get().stream()
        .flatMap(snapshot -> Stream.concat(snapshot.consoleSessions().stream(), localIn(snapshot)))
        .filter(session -> session.isValidAt(now));
  }

  private Stream<ConsoleSession> localIn(ClusterState snapshot) {
    return local.values().stream()
        .filter(one -> one.swarm().equals(swarm(snapshot)))
        .map(Local::session);
  }

  private static Optional<ClusterId> swarm(ClusterState snapshot) {
    return snapshot.cluster().map(Cluster::id);
  }

  Optional<ConsoleSession> find(ConsoleSessionId id) {
    return state
        .get()
        .flatMap(snapshot ->
            snapshot
                .consoleSessions()
                .get(id)
                .or(() -> localIn(snapshot).filter(one -> one.id().equals(id)).findFirst()))
        .filter(session -> session.isValidAt(clock.instant()));
  }

  boolean isLocal(ConsoleSessionId id) {
    return local.containsKey(id);
  }

  /**
   * Keeps a link in this manager's memory.
   *
   * @throws RejectedException if there are too many
   */
  synchronized ConsoleSession addLocal(
      ConsoleSessionId id, LinkTerms terms, String codeHash, String actor) {
    local.keySet().removeIf(oldId -> find(oldId).isEmpty());
    if (local.size() >= SessionCommands.MAX_SESSIONS) {
      throw new RejectedException(SessionCommands.limitReached());
    }
    ConsoleSession link = terms.withoutLeader().newLink(id, codeHash, actor, clock.instant(), 0);
    local.put(id, new Local(link, state.get().flatMap(KnownSessions::swarm)));
    return link;
  }

  /** Redeems a local link; empty if it is gone or already used. */
  synchronized Optional<ConsoleSession> redeemLocal(ConsoleSessionId id, String proofHash) {
    Local link = local.get(id);
    if (link == null || link.session().isOpened()) {
      return Optional.empty();
    }
    ConsoleSession opened = link.session().withProofHash(Optional.of(proofHash));
    local.put(id, new Local(opened, link.swarm()));
    return Optional.of(opened);
  }

  synchronized void endLocal(Predicate<ConsoleSessionId> filter) {
    local.keySet().removeIf(filter);
  }

  /** Refuses the sessions with these ids at this manager's listener. */
  void distrust(Set<String> ids) {
    distrustedIds = Set.copyOf(ids);
  }

  Caller.ConsoleUser consoleUser(ConsoleSession session) {
    return new Caller.ConsoleUser(
        session.name(), session.role(), session.id(), hostname, isLocal(session.id()));
  }

  Optional<ClusterState> state() {
    return state.get();
  }

  PageKeys pageKeys() {
    return pageKeys;
  }

  @Override
  public boolean isViewOnly(String key) {
    return pageKeys.isOutdated(key);
  }

  String hostname() {
    return hostname;
  }

  @Override
  public Optional<Caller.ConsoleUser> identify(String cookie, String key) {
    Optional<String> proof = Optional.of(Secrets.proof(cookie, key));
    return all()
        .filter(session -> session.proofHash().equals(proof))
        .filter(session -> !distrustedIds.contains(session.key()))
        .findFirst()
        .map(this::consoleUser);
  }

  @Override
  public boolean isValid(Caller.ConsoleUser consoleUser) {
    return find(consoleUser.session())
        .filter(one ->
            one.isOpened()
                && one.name().equals(consoleUser.name())
                && one.role().includes(consoleUser.role()))
        .isPresent();
  }

  /** Logs at most one refusal in ten seconds, so unauthenticated clients cannot flood the log. */
  @Override
  public void onRefused(String what) {
    long count = refusals.incrementAndGet();
    long now = System.nanoTime();
    long last = loggedNanos.get();
    if (now - last >= LOG_INTERVAL_NANOS && loggedNanos.compareAndSet(last, now)) {
      LOG.log(
          Level.INFO, "the console refused " + what + " (refusals since the start: " + count + ")");
    }
  }

  public long refusals() {
    return refusals.get();
  }
}
