package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.agents.logs.LogSettings;
import dev.waggle.manager.core.rules.network.DefaultEncryption;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Cluster;
import dev.waggle.protocol.logs.LogRules;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A change of Waggle's own cluster settings. Empty components keep their value.
 *
 * @param grace how long to wait for a silent agent whose machine is alive; 5 s to 24 h
 * @param rebalance whether to rebalance all services whose tasks are safe to move
 * @param cleanup whether nodes remove unused images that they have pulled
 * @param cleanupAfter how long such an image must have been unused; at least a minute
 * @param ipv6 whether published ports answer on IPv6
 * @param encrypt whether the overlays that deploys create are encrypted
 * @param keepLogs whether nodes keep the logs of removed tasks; false deletes those that they have
 * @param logsMaxAge how long; a minute to a year
 * @param logsMaxSize how many bytes on each node; at least 1 MB
 */
public record SettingsChange(
    Optional<Duration> grace,
    Optional<Boolean> rebalance,
    Optional<Boolean> cleanup,
    Optional<Duration> cleanupAfter,
    Optional<Boolean> ipv6,
    Optional<Boolean> encrypt,
    Optional<Boolean> keepLogs,
    Optional<Duration> logsMaxAge,
    Optional<Long> logsMaxSize) {
  private static final Duration MIN_GRACE = Duration.ofSeconds(5);
  private static final Duration MAX_GRACE = Duration.ofHours(24);
  private static final Duration MIN_CLEANUP_AFTER = Duration.ofMinutes(1);

  /** All settings, as the API shows them. */
  public record Settings(
      Duration grace,
      boolean rebalance,
      boolean cleanup,
      Duration cleanupAfter,
      boolean ipv6,
      boolean encrypt,
      boolean keepLogs,
      Duration logsMaxAge,
      long logsMaxSize) {
    public static Settings of(ClusterState state) {
      Cluster.Settings own = state.settings();
      LogRules logs = LogSettings.of(state);
      return new Settings(
          own.grace(),
          own.rebalance(),
          own.cleanup(),
          own.cleanupAfter(),
          own.ipv6(),
          DefaultEncryption.isOn(state),
          logs.keep(),
          logs.maxAge(),
          logs.maxSize());
    }
  }

  /**
   * Returns the command that applies the change and yields the new settings.
   *
   * @throws RejectedException 400 when nothing is named or a value is out of its range
   */
  public Command<Settings> command() {
    validate().ifPresent(SettingsChange::refuse);
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            cluster -> {
              Cluster.Settings before = cluster.bookkeeping().settings();
              Cluster.Settings after =
                  new Cluster.Settings(
                      grace.orElse(before.grace()),
                      rebalance.orElse(before.rebalance()),
                      cleanup.orElse(before.cleanup()),
                      cleanupAfter.orElse(before.cleanupAfter()),
                      ipv6.orElse(before.ipv6()));
              boolean wasOn = DefaultEncryption.isOn(draft.state());
              boolean isOn = encrypt.orElse(wasOn);
              LogRules oldLogs = LogSettings.of(draft.state());
              LogRules logs =
                  new LogRules(
                      keepLogs.orElse(oldLogs.keep()),
                      logsMaxAge.orElse(oldLogs.maxAge()),
                      logsMaxSize.orElse(oldLogs.maxSize()),
                      oldLogs.deleted());
              if (!after.equals(before) || isOn != wasOn || !logs.equals(oldLogs)) {

                draft.put(
                    cluster
                        .withSpec(
                            LogSettings.set(DefaultEncryption.set(cluster.spec(), isOn), logs))
                        .withBookkeeping(cluster.bookkeeping().withSettings(after))
                        .withUpdatedAt(context.wallClock()));
              }
              return Verdict.accepted(Settings.of(draft.state()));
            });
  }

  private Optional<Rejection> validate() {
    if (Stream.of(
            grace,
            rebalance,
            cleanup,
            cleanupAfter,
            ipv6,
            encrypt,
            keepLogs,
            logsMaxAge,
            logsMaxSize)
        .allMatch(Optional::isEmpty)) {
      return Optional.of(
          Rejection.badParameter(
              "nothing to change: set Grace, Rebalance, Cleanup, CleanupAfter, IPv6, Encrypt, KeepLogs, LogsMaxAge or LogsMaxSize"));
    }
    if (grace.filter(g -> g.compareTo(MIN_GRACE) < 0 || g.compareTo(MAX_GRACE) > 0).isPresent()) {
      return Optional.of(
          Rejection.badParameter("invalid Grace: must be between 5 seconds and 24 hours"));
    }
    if (cleanupAfter.filter(after -> after.compareTo(MIN_CLEANUP_AFTER) < 0).isPresent()) {
      return Optional.of(Rejection.badParameter("invalid CleanupAfter: must be at least 1 minute"));
    }
    if (logsMaxAge
        .filter(age ->
            age.compareTo(LogSettings.MIN_AGE) < 0
                || age.compareTo(LogSettings.MAX_AGE) > 0
                || age.getNano() != 0)
        .isPresent()) {
      return Optional.of(
          Rejection.badParameter(
              "invalid LogsMaxAge: must be whole seconds, between 1 minute and 365 days"));
    }
    if (logsMaxSize
        .filter(size -> size < LogSettings.MIN_SIZE || size > LogSettings.MAX_SIZE)
        .isPresent()) {
      return Optional.of(
          Rejection.badParameter("invalid LogsMaxSize: must be between 1 MB and 1 TB"));
    }
    return Optional.empty();
  }

  private static void refuse(Rejection rejection) {
    throw new RejectedException(rejection);
  }
}
