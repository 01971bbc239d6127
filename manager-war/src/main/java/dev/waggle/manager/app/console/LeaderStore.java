package dev.waggle.manager.app.console;

import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.LeaderCalls;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.commands.session.SessionChange;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.protocol.Paths;
import java.util.function.Consumer;

/** Submits a {@link SessionChange} to the leader, and returns when it is committed. Thread-safe. */
public final class LeaderStore implements Consumer<SessionChange> {
  private final CurrentManager manager;
  private final LeaderCalls leader;

  public LeaderStore(CurrentManager manager, PeerHttp peers) {
    this.manager = manager;
    this.leader = new LeaderCalls(manager, peers, Paths.CONSOLE_CHANGES);
  }

  @Override
  public void accept(SessionChange change) {
    leader.submit(new SessionChange.RequestBody(change), () -> commit(change), _ -> true);
  }

  private boolean commit(SessionChange change) {
    manager.submit(SessionCommands.of(change));
    manager.read(); // tells the other managers of the commit now, not with the next heartbeat
    return true;
  }
}
