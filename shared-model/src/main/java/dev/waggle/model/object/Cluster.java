package dev.waggle.model.object;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.AnswerForm;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.stack.RemovedStack;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The cluster itself: exactly one of it. */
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
  /** The newest format of the state that this version reads. */
  public static final long FORMAT = Feature.newestFormat();

  public Cluster {
    defaultAddrPool = defaultAddrPool.map(Copies::of);
  }

  @Override
  public String key() {
    return id.value();
  }

  @Override
  public Cluster answered() {
    return spec.caConfig()
        .map(ca -> withSpec(spec.withCaConfig(ca.withoutSigningKey())))
        .orElse(this);
  }

  /** Whether {@code waggle restore --rehearse} has made this swarm. */
  public boolean rehearses() {
    return bookkeeping.restoration().filter(Restoration::rehearsal).isPresent();
  }

  public Cluster withoutJoinTokens() {
    return withJoinTokens(Optional.empty());
  }

  /**
   * What only managers know of the cluster. Its text form shows no secret.
   *
   * @param caKeyPem key of the certificate authority; empty with an external one
   * @param caCertPem certificates of the authority
   * @param workerToken join token of workers
   * @param managerToken join token of managers
   * @param unlockKey key that wraps the managers' own keys, while autolock is on
   * @param rootRotation the root that is being brought in
   * @param lastForcedRotation {@code ForceRotate} that was last acted on
   * @param epoch counts forced new clusters
   * @param format of the state, which leaders raise when they enable a {@link Feature}
   * @param nextRaftNumber next {@code n} for a Raft id {@code <node id>.<n>}
   * @param removedNodes node id to the cluster time until which its certificate stays refused
   * @param settings settings of our own
   * @param clients who has got a certificate for the API, the oldest first
   * @param unlockHandover how far the newest unlock key is on its way to the operator
   * @param backedUpAt when the last backup was requested. An older leader drops it, which is
   *     harmless
   * @param earlierBackupAt present until the client of that request reports its file as written:
   *     the time of the last backup that counts, or 1970. An older leader drops it
   * @param restoration present if the swarm was restored from a backup
   * @param removedStacks the newest first. An older leader drops them, and they count as new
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
      Optional<List<RemovedStack>> removedStacks)
      implements ClusterBookkeepingBuilder.With {
    public Bookkeeping {
      removedNodes = Copies.of(removedNodes);
      clients = Copies.of(clients);
      removedStacks = removedStacks.map(Copies::of);
    }

    public Bookkeeping withTokens(String workerToken, String managerToken) {
      return with().workerToken(workerToken).managerToken(managerToken).build();
    }

    /** The time of the last backup that counts; 1970 if there is none. */
    public Instant lastBackup() {
      return earlierBackupAt.or(() -> backedUpAt).orElse(Instant.EPOCH);
    }

    /** As {@link UnlockHandover} has them. */
    public List<String> heldUnlockKeys() {
      return unlockHandover.map(UnlockHandover::heldKeys).orElse(List.of());
    }

    /** The root that signs certificates now. */
    public String signerCertPem() {
      return rootRotation.map(RootRotation::caCertPem).orElse(caCertPem);
    }

    /** Its key. */
    public String signerKeyPem() {
      return rootRotation.map(RootRotation::caKeyPem).orElse(caKeyPem);
    }

    /** PEM text of what leads from the signer to each root that a node may trust; mostly empty. */
    public String links() {
      return rootRotation.map(next -> next.crossSignedCertPem() + next.bridgeCertPem()).orElse("");
    }

    /** The {@link TrustMark} of credentials that are issued now. */
    public String trust() {
      return TrustMark.of(caCertPem, links());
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
   * The root that signs during a rotation. From the second step on it is the swarm's root, too.
   *
   * @param crossSignedCertPem its key, signed by the swarm's root; empty if it is that root
   * @param bridgeCertPem the key of the swarm's root, signed by the root before it; empty once no
   *     node trusts that one
   * @param tokens those that hold once it is the swarm's root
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
   * The way of a new unlock key to the operator. An older leader drops this, and then only the new
   * key counts, as it does for that version.
   *
   * @param heldKeys the keys that the operator may hold in its place, the oldest first; none once
   *     it is fetched. The empty string stands for no lock
   * @param versionBefore of the cluster before the fetch was noted, which is as good as the present
   *     one for an update; 0 until then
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
   * The last restore. No older manager can lead before it is over, unless one is promoted.
   *
   * @param takenAt when its backup was taken
   * @param restoredAt empty until the restored manager has led; a later {@code --force-new-cluster}
   *     sets it anew
   * @param holding whether nothing is decided about tasks, because nodes have not rejoined yet
   * @param rival host and port of a manager of the backup's swarm that was seen with a leader
   * @param rehearsal whether this is only a copy to look at
   */
  @RecordBuilder
  public record Restoration(
      Instant takenAt,
      Optional<Instant> restoredAt,
      boolean holding,
      Optional<String> rival,
      boolean rehearsal)
      implements ClusterRestorationBuilder.With {}

  /**
   * Settings that the reference system does not have.
   *
   * @param grace how long a node may be silent and yet answer probes
   * @param rebalance whether tasks move to nodes that come back
   * @param cleanup whether nodes remove unused images that they have pulled
   * @param cleanupAfter how long such an image must have been unused
   * @param ipv6 whether published ports answer on IPv6. An older leader drops it, which closes them
   */
  public record Settings(
      Duration grace, boolean rebalance, boolean cleanup, Duration cleanupAfter, boolean ipv6) {
    private static final Duration WEEK = Duration.ofDays(7);

    /** Of a new swarm. An upgraded one has no IPv6: its firewalls may know only IPv4. */
    public static final Settings DEFAULT =
        new Settings(Duration.ofSeconds(30), false, false, WEEK, true);

    public Settings {
      cleanupAfter = cleanupAfter.isZero() ? WEEK : cleanupAfter; // older versions store none
    }

    /** Whether an older leader would ignore or drop a policy. */
    public boolean needPolicies() {
      return rebalance || cleanup || !cleanupAfter.equals(WEEK);
    }
  }

  public Cluster withJoinTokens(JoinTokens joinTokens) {
    return withJoinTokens(Optional.of(joinTokens));
  }
}
