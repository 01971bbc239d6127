package dev.waggle.manager.app.console;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.session.ConsoleLogins;
import dev.waggle.manager.core.commands.session.Requester;
import dev.waggle.manager.core.commands.session.SessionChange;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.commands.session.SignIn;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.object.ConsoleRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A manager's console with a real gate. Its leader is the real commands, on a state in memory. */
final class ConsoleManager implements AutoCloseable {
  static final Requester ROOT = new Requester("uid 0 @ " + Clusters.id("leader"), Optional.empty());

  /** A session's cookie and key, as header lines. */
  record Browser(String id, String cookie, String key) {
    String[] with(String... more) {
      return Stream.concat(Stream.of(cookie, key), Stream.of(more)).toArray(String[]::new);
    }
  }

  final TestNode node;
  final KnownSessions sessions;
  final ConsolePort port;
  final List<SessionChange> sent = new CopyOnWriteArrayList<>();
  volatile ClusterState state;
  volatile Instant now = Clusters.WALL_CLOCK;
  volatile boolean hasLeader = true;
  volatile boolean isManager = true;
  volatile long clusterMillis;

  /** Acts as the released version: stores no session creators, ends only the named session. */
  volatile boolean leaderIsReleased;

  ConsoleManager(ClusterState state, ConsoleOptions options, Path directory, GateLimits limits)
      throws IOException {
    this.state = state;
    sessions =
        new KnownSessions(() -> Optional.of(this.state).filter(_ -> isManager), "host1", () -> now);
    node = new TestNode("one", limits, sessions);
    node.leaders.thisNode();
    port =
        new ConsolePort(
            options,
            directory,
            () -> node.gate,
            sessions,
            new ConsoleCertificate(options, directory, _ -> Optional.empty()));
  }

  ConsoleLogins logins(Requester requester) {
    LocalSwarm self =
        new LocalSwarm(
            LocalSwarm.State.ACTIVE,
            Optional.of(Clusters.nodeId("leader")),
            "10.0.0.1",
            isManager,
            "",
            List.of(new LocalSwarm.RemoteManager("m", "10.0.0.7:2377")),
            List.of());
    return new LoginService(
        new LoginService.Parts(sessions, port, this::store, () -> state, () -> self), requester);
  }

  private void store(SessionChange change) {
    if (!hasLeader) {
      throw new RejectedException(LeaderErrors.NO_LEADER);
    }
    sent.add(change);
    Draft draft = new Draft(state);
    SessionChange understood =
        leaderIsReleased && change instanceof SessionChange.End end
            ? new SessionChange.End(end.id(), end.requester(), Optional.of(true))
            : change;
    SessionCommands.of(understood).decide(draft, Clusters.at(clusterMillis)).orThrow();
    if (leaderIsReleased && change instanceof SessionChange.Link link) {
      draft
          .state()
          .consoleSessions()
          .get(link.id())
          .ifPresent(one -> draft.put(one.withMakers(Optional.empty())));
    }
    state = Clusters.committed(draft, Clusters.at(clusterMillis));
  }

  LinkGrant link(ConsoleRole role) {
    return logins(ROOT)
        .createLink(
            new LinkRequest(Optional.of("anna"), Optional.of(role.apiName()), Optional.empty()));
  }

  Browser signIn(ConsoleRole role) {
    return signIn(role, false);
  }

  Browser signIn(ConsoleRole role, boolean loopback) {
    ConsoleLogins.Opened opened = logins(ROOT).open(new SignIn(link(role).code(), false, loopback));
    return new Browser(
        opened.session().id().value(),
        "Cookie: other=1; " + opened.setCookie().substring(0, opened.setCookie().indexOf(';')),
        "X-Waggle-Key: " + opened.session().key().orElseThrow());
  }

  Wire connect() throws IOException {
    return Wire.tcp(port.open().address());
  }

  Answer get(String target, String... headers) throws IOException {
    try (Wire wire = connect()) {
      return wire.get(target, headers);
    }
  }

  @Override
  public void close() throws IOException {
    port.close();
    node.close();
  }
}
