package dev.waggle.manager.app.backup;

import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.core.membership.backup.BackupCommands;
import dev.waggle.manager.core.membership.backup.BackupService;
import dev.waggle.manager.core.membership.backup.RestoredState;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.BackupPart;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.api.RejoinRequest;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.node.backup.BackupFile;
import dev.waggle.node.backup.BackupHeader;
import dev.waggle.node.backup.BackupWriter;
import dev.waggle.node.backup.BadBackup;
import dev.waggle.protocol.Followed;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Takes and restores backups on this node. A backup contains a Raft snapshot. */
public final class Backups implements BackupService, AutoCloseable {
  private static final Logger LOG = System.getLogger(Backups.class.getName());

  /** An upload may fill a quarter of the heap, because its plaintext and state must fit, too. */
  private static final int HEAP_DIVISOR = 4;

  private final Restorer restorer;
  private final Rejoin rejoin;
  private final RestoreCalls calls;

  private final Upload upload = new Upload(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
  private volatile List<String> warnings = List.of();

  /** Makes this node the manager of a restored swarm. */
  public interface Restorer {
    void requireNoSwarm();

    /** Returns when this node leads the restored swarm. After a failure it is in no swarm. */
    RestoreReport restore(RestoredState backup, RestoreRequest request, boolean rehearse);
  }

  public Backups(Restorer restorer, Rejoin rejoin, RestoreCalls calls) {
    this.calls = calls;
    this.restorer = restorer;
    this.rejoin = rejoin;
  }

  /** Returns the restore warnings for {@code docker info}, as of the last poll. */
  public List<String> warnings() {
    return warnings;
  }

  /** The state is immutable, so no write waits while the request's thread encodes it. */
  @Override
  public PreparedBackup take(BackupRequest request, Proposals proposals) {
    proposals.submit(BackupCommands.recordBackup(request));
    ClusterState state = proposals.read();
    String secret = BackupCommands.secret(request, state).orThrow();
    BackupHeader header = BackupHeader.create(request.passphrase().isEmpty(), Instant.now());
    return file -> {
      try {
        BackupWriter writer = new BackupWriter(into(file), header, secret);
        EntryCodec.write(state.snapshot(), writer);
        writer.finish();
      } catch (IOException e) {
        throw new UncheckedIOException("cannot encode the backup", e);
      }
    };
  }

  private static OutputStream into(Consumer<byte[]> file) {
    return new OutputStream() {
      @Override
      public void write(int b) {
        file.accept(new byte[] {(byte) b});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) {
        file.accept(Arrays.copyOfRange(bytes, offset, offset + length));
      }
    };
  }

  @Override
  public void receive(BackupPart part) {
    restorer.requireNoSwarm();
    upload.add(part, System.nanoTime());
  }

  @Override
  public RestoreReport restore(RestoreRequest request, Proposals proposals) {
    return restore(request, proposals, false);
  }

  @Override
  public RestoreReport rehearse(RestoreRequest request, Proposals proposals) {
    return restore(request, proposals, true);
  }

  private RestoreReport restore(RestoreRequest request, Proposals proposals, boolean rehearse) {
    restorer.requireNoSwarm();
    RestoreReport report =
        restorer.restore(read(upload.take(), request.passphrase()), request, rehearse);
    try {
      proposals.submit(BackupCommands.recordRestore());
    } catch (RejectedException e) {
      LOG.log(
          Level.WARNING,
          "the swarm is restored, but its history may not say so: " + e.getMessage());
    }
    poll();
    return report;
  }

  /**
   * Decrypts and decodes a backup file of any released format.
   *
   * @throws RejectedException if it cannot be restored
   */
  static RestoredState read(ByteBuffer bytes, String secret) {
    try {
      BackupFile file = BackupFile.of(bytes);
      ClusterState state = ClusterState.of(EntryCodec.decodeSnapshot(file.decrypt(secret)));
      if (state.cluster().isEmpty()) {
        throw new BadBackup("the backup holds no swarm: use another backup");
      }
      return new RestoredState(state, file.header().takenAt());
    } catch (BadBackup e) {
      throw RejectedException.badParameter(e.why());
    } catch (EntryCodec.UnreadableEntryException _) {
      throw RejectedException.badParameter(
          "this version of Waggle cannot read the state in the backup: install the version that took it, or a newer one");
    }
  }

  @Override
  public Followed followed() {
    return rejoin.followed();
  }

  @Override
  public void follow(Followed.Call call) {
    rejoin.follow(call);
  }

  @Override
  public void rejoin(RejoinRequest request) {
    rejoin.rejoin(request);
  }

  /** Called every few seconds. Never throws, because that would cancel the schedule. */
  public void poll() {
    upload.expire(System.nanoTime());
    try {
      calls.poll();
      rejoin.poll();
      List<String> current =
          Stream.concat(rejoin.warning().stream(), calls.warning().stream()).toList();
      current.stream()
          .filter(one -> !warnings.contains(one))
          .forEach(one -> LOG.log(Level.WARNING, one));
      warnings = current;
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot look after a restore, retrying", e);
    }
  }

  @Override
  public void close() {
    calls.close();
    rejoin.close();
  }
}
