package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.raft.RaftTuning;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Configurations for tests. */
public final class RaftConfigs {
  private RaftConfigs() {}

  /** Returns the configuration of a sole voter, as after {@code swarm init}, without TLS. */
  public static RaftConfig alone(Path dir, String raftId, InetSocketAddress bind, String group) {
    return new RaftConfig(
        dir,
        raftId,
        List.of(raftId),
        bind,
        List.of(bind),
        group,
        Optional.empty(),
        RaftTuning.DEFAULT,
        Optional.empty(),
        true);
  }
}
