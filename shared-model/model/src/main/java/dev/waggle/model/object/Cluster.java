package dev.waggle.model.object;

import dev.waggle.model.api.Recovery;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.AnswerForm;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Release;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.node.LeftData;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.stack.DeletedLogs;
import dev.waggle.model.stack.RemovedStack;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The cluster object. A swarm has exactly one. */
@RecordBuilder
public record Cluster(
    ClusterId id,
    Version version,
    Instant createdAt,
    Instant updatedAt,
    ClusterSpec spec,
    TlsInfo tlsInfo,
    boolean rootRotationInProgress,
    Optional<List<String>> defaultAddrPool,
    long subnetSize,
    long dataPathPort,
    Optional<JoinTokens> joinTokens,
    Bookkeeping bookkeeping)
    implements StoredObject, AnswerForm<Cluster>, ClusterBuilder.With {
  /** The format of a new or upgraded state, until it uses what the oldest peer cannot read. */
  public static final long FORMAT = Release.OLDEST_PEER.format();

  public Cluster {
    defaultAddrPool = defaultAddrPool.map(Copies::of);
  }

  @Override
  public String key() {
    return id.value();
  }

  @Override
  public Cluster redacted() {
    return spec.caConfig()
        .map(ca -> withSpec(spec.withCaConfig(ca.withoutSigningKey())))
        .orElse(this);
  }

  /** Whether this swarm is a test restore, made by {@code waggle restore --rehearse}. */
  public boolean isRehearsal() {
    return bookkeeping.restoration().filter(Restoration::rehearsal).isPresent();
  }

  public Cluster withoutJoinTokens() {
    return withJoinTokens(Optional.empty());
  }

  /**
   * The managers' internal state of the cluster. {@code toString} shows no secret.
   *
   * @param caKeyPem key of the certificate authority; empty with an external one
   * @param caCertPem certificates of the authority
   * @param workerToken join token of workers
   * @param managerToken join token of managers
   * @param unlockKey key that wraps the managers' own keys, while autolock is on
   * @param rootRotation the new root during a rotation
   * @param lastForcedRotation {@code ForceRotate} that was last acted on
   * @param epoch counts forced new clusters
   * @param format of the state, as in {@link Release#format}. It never goes down
   * @param nextRaftNumber next {@code n} for a Raft id {@code <node id>.<n>}
   * @param removedNodes node id to the cluster time until which its certificate stays refused
   * @param settings the settings that Docker does not have
   * @param clients the remote clients with an API certificate, oldest first
   * @param unlockHandover tracks whether the operator has fetched the newest unlock key
   * @param backedUpAt when the last backup was requested
   * @param earlierBackupAt present until the client of that request reports its file as written:
   *     the time of the last completed backup, or 1970
   * @param restoration present if the swarm was restored from a backup
   * @param removedStacks the newest first
   * @param leftData the data of removed nodes, the latest first
   * @param deletedLogs the newest first
   * @param recoveries those of lost nodes, the latest first
   */
  @RecordBuilder
  public record Bookkeeping(
      String caKeyPem,
      String caCertPem,
      String workerToken,
      String managerToken,
      Optional<String> unlockKey,
      Optional<RootRotation> rootRotation,
      long lastForcedRotation,
      long epoch,
      long format,
      long nextRaftNumber,
      Map<String, Long> removedNodes,
      Settings settings,
      List<RemoteClient> clients,
      Optional<UnlockHandover> unlockHandover,
      Optional<Instant> backedUpAt,
      Optional<Instant> earlierBackupAt,
      Optional<Restoration> restoration,
      Optional<List<RemovedStack>> removedStacks,
      Optional<List<LeftData>> leftData,
      Optional<List<DeletedLogs>> deletedLogs,
      Optional<List<Recovery>> recoveries)
      implements ClusterBookkeepingBuilder.With {
    public Bookkeeping {
      removedNodes = Copies.of(removedNodes);
      clients = Copies.of(clients);
      removedStacks = removedStacks.map(Copies::of);
      leftData = leftData.map(Copies::of);
      deletedLogs = deletedLogs.map(Copies::of);
      recoveries = recoveries.map(Copies::of);
    }

    public Bookkeeping withTokens(String workerToken, String managerToken) {
      return with().workerToken(workerToken).managerToken(managerToken).build();
    }

    /** The time of the last completed backup; 1970 if there is none. */
    public Instant lastBackup() {
      return earlierBackupAt.or(() -> backedUpAt).orElse(Instant.EPOCH);
    }

    public List<String> heldUnlockKeys() {
      return unlockHandover.map(UnlockHandover::heldKeys).orElse(List.of());
    }

    /** The root that signs certificates now. */
    public String signerCertPem() {
      return rootRotation.map(RootRotation::caCertPem).orElse(caCertPem);
    }

    public String signerKeyPem() {
      return rootRotation.map(RootRotation::caKeyPem).orElse(caKeyPem);
    }

    /** The cross-signed certificates (PEM) from the signer to each trusted root; usually empty. */
    public String intermediates() {
      return rootRotation.map(next -> next.crossSignedCertPem() + next.bridgeCertPem()).orElse("");
    }

    public String trustMark() {
      return TrustMark.of(caCertPem, intermediates());
    }

    @Override
    public String toString() {
      return "Bookkeeping[***, epoch="
          + epoch
          + ", format="
          + format
          + ", nextRaftNumber="
          + nextRaftNumber
          + ", settings="
          + settings
          + "]";
    }
  }

  /**
   * The new root, which signs during a rotation. From the second step on it is the swarm's root.
   *
   * @param crossSignedCertPem the new root, cross-signed by the swarm's root; empty if the same
   * @param bridgeCertPem the swarm's root, cross-signed by the previous root; empty once no node
   *     trusts the previous root
   * @param tokens the join tokens that take effect when the new root becomes the swarm's root
   */
  @RecordBuilder
  public record RootRotation(
      String caKeyPem,
      String caCertPem,
      String crossSignedCertPem,
      String bridgeCertPem,
      JoinTokens tokens)
      implements ClusterRootRotationBuilder.With {
    @Override
    public String toString() {
      return "RootRotation[***]";
    }
  }

  /**
   * Keeps old unlock keys valid until the operator has fetched the new one.
   *
   * @param heldKeys the keys that the operator may still hold, oldest first; none after the fetch.
   *     The empty string means that autolock was off
   * @param versionBefore the cluster's version before the fetch was recorded, which an update may
   *     still name; 0 until the fetch
   */
  public record UnlockHandover(List<String> heldKeys, long versionBefore) {
    public UnlockHandover {
      heldKeys = Copies.of(heldKeys);
    }

    @Override
    public String toString() {
      return "UnlockHandover[***]";
    }
  }

  /**
   * The last restore from a backup.
   *
   * @param takenAt when the backup was taken
   * @param restoredAt empty until the restored manager first leads; a later {@code
   *     --force-new-cluster} sets it again
   * @param holding whether task orchestration is paused, because nodes have not rejoined yet
   * @param originalManager host and port of a manager of the original swarm that was seen with a
   *     leader
   * @param rehearsal whether this swarm is only a copy for inspection
   * @param searched the nodes that were searched for data that is newer than the backup
   */
  @RecordBuilder
  public record Restoration(
      Instant takenAt,
      Optional<Instant> restoredAt,
      boolean holding,
      Optional<String> originalManager,
      boolean rehearsal,
      Optional<List<NodeId>> searched)
      implements ClusterRestorationBuilder.With {
    public Restoration {
      searched = searched.map(Copies::of);
    }
  }

  /**
   * Settings that Docker does not have.
   *
   * @param grace how long a node that still answers probes may miss heartbeats
   * @param rebalance whether tasks move to nodes that come back
   * @param cleanup whether nodes remove unused images that they have pulled
   * @param cleanupAfter how long such an image must have been unused
   * @param ipv6 whether published ports answer on IPv6
   */
  public record Settings(
      Duration grace, boolean rebalance, boolean cleanup, Duration cleanupAfter, boolean ipv6) {
    private static final Duration WEEK = Duration.ofDays(7);

    /** The defaults of a new swarm. Upgraded swarms have IPv6 off: firewalls may not cover it. */
    public static final Settings DEFAULT =
        new Settings(Duration.ofSeconds(30), false, false, WEEK, true);

    public Settings {
      cleanupAfter = cleanupAfter.isZero() ? WEEK : cleanupAfter; // older versions store none
    }
  }

  public Cluster withJoinTokens(JoinTokens joinTokens) {
    return withJoinTokens(Optional.of(joinTokens));
  }
}
