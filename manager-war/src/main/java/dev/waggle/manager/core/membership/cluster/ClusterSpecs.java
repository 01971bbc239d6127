package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.cluster.DispatcherConfig;
import dev.waggle.model.spec.cluster.EncryptionConfig;
import dev.waggle.model.spec.cluster.ExternalCa;
import dev.waggle.model.spec.cluster.OrchestrationConfig;
import dev.waggle.model.spec.cluster.RaftSettings;
import dev.waggle.model.spec.cluster.TaskDefaults;
import dev.waggle.model.validation.SpecValidator;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Validates a submitted cluster spec, and normalizes it for storage. */
final class ClusterSpecs {
  private static final String NAME = "default";
  private static final Predicate<Duration> NON_ZERO = time -> !time.isZero();

  private ClusterSpecs() {}

  /**
   * @throws RejectedException with the spec's first validation error
   */
  static void check(ClusterSpec spec) {
    SpecFaults.throwIfPresent(SpecValidator.cluster(spec));
  }

  /**
   * Validates at init, with Docker's message: it creates the swarm and then updates the settings.
   *
   * @throws RejectedException with the first reason
   */
  static void checkInitial(ClusterSpec spec) {
    try {
      check(spec);
    } catch (RejectedException e) {
      if (e.rejection() instanceof Rejection.ByStore store
          && store.code() == StoreCode.INVALID_ARGUMENT) {
        throw RejectedException.system("error updating cluster settings: " + store.message());
      }
      throw e;
    }
  }

  /** Normalizes for init: missing and zero values get their defaults. */
  static ClusterSpec forInit(Optional<ClusterSpec> sent) {
    ClusterSpec given = sent.orElse(ClusterSpec.DEFAULT);
    return new ClusterSpec(
        Optional.of(NAME),
        Optional.of(given.labelsOrEmpty()),
        Optional.of(
            orchestration(given, historyLimit(given).or(() -> historyLimit(ClusterSpec.DEFAULT)))),
        Optional.of(forInit(given.raft().orElse(RaftSettings.DEFAULT))),
        Optional.of(dispatcher(given, Optional.of(given.heartbeatPeriod()))),
        Optional.of(ca(given, Optional.of(given.nodeCertExpiry()))),
        Optional.of(taskDefaults(given)),
        Optional.of(new EncryptionConfig(Optional.of(false), Extra.NONE)),
        given.extra());
  }

  private static RaftSettings forInit(RaftSettings given) {
    RaftSettings defaults = RaftSettings.DEFAULT;
    return new RaftSettings(
        positive(given.snapshotInterval()).or(defaults::snapshotInterval),
        given.keepOldSnapshots().or(defaults::keepOldSnapshots),
        positive(given.logEntriesForSlowFollowers()).or(defaults::logEntriesForSlowFollowers),
        positive(given.electionTick()).or(defaults::electionTick),
        positive(given.heartbeatTick()).or(defaults::heartbeatTick),
        given.extra());
  }

  /** Normalizes for an update: missing values are reset to zero, not kept. */
  static ClusterSpec forUpdate(ClusterSpec sent) {
    return new ClusterSpec(
        Optional.of(NAME),
        Optional.of(sent.labels().orElse(Map.of())),
        Optional.of(orchestration(sent, Optional.of(historyLimit(sent).orElse(0L)))),
        Optional.of(forUpdate(sent.raft())),
        Optional.of(
            dispatcher(
                sent,
                sent.dispatcher().flatMap(DispatcherConfig::heartbeatPeriod).filter(NON_ZERO))),
        Optional.of(ca(sent, sent.caConfig().flatMap(CaConfig::nodeCertExpiry).filter(NON_ZERO))),
        Optional.of(taskDefaults(sent)),
        Optional.of(new EncryptionConfig(Optional.of(false), Extra.NONE)),
        sent.extra());
  }

  private static RaftSettings forUpdate(Optional<RaftSettings> sent) {
    return new RaftSettings(
        sent.flatMap(RaftSettings::snapshotInterval).filter(number -> number > 0),
        Optional.of(sent.flatMap(RaftSettings::keepOldSnapshots).orElse(0L)),
        sent.flatMap(RaftSettings::logEntriesForSlowFollowers).filter(number -> number > 0),
        Optional.of(sent.flatMap(RaftSettings::electionTick).orElse(0L)),
        Optional.of(sent.flatMap(RaftSettings::heartbeatTick).orElse(0L)),
        sent.map(RaftSettings::extra).orElse(Extra.NONE));
  }

  private static Optional<Long> historyLimit(ClusterSpec spec) {
    return spec.orchestration().flatMap(OrchestrationConfig::taskHistoryRetentionLimit);
  }

  private static OrchestrationConfig orchestration(ClusterSpec spec, Optional<Long> historyLimit) {
    return new OrchestrationConfig(
        historyLimit, spec.orchestration().map(OrchestrationConfig::extra).orElse(Extra.NONE));
  }

  private static DispatcherConfig dispatcher(ClusterSpec spec, Optional<Duration> heartbeat) {
    return new DispatcherConfig(
        heartbeat, spec.dispatcher().map(DispatcherConfig::extra).orElse(Extra.NONE));
  }

  private static TaskDefaults taskDefaults(ClusterSpec spec) {
    return new TaskDefaults(
        spec.defaultLogDriver(), spec.taskDefaults().map(TaskDefaults::extra).orElse(Extra.NONE));
  }

  /** Drops unknown fields: one may hold a private key, which {@code docker info} would show. */
  private static CaConfig ca(ClusterSpec spec, Optional<Duration> expiry) {
    return new CaConfig(
        expiry,
        Optional.of(spec.externalCas().stream().map(ClusterSpecs::normalize).toList())
            .filter(all -> !all.isEmpty()),
        Optional.empty(),
        Optional.empty(),
        spec.caConfig().flatMap(CaConfig::forceRotate).filter(count -> count != 0),
        Extra.NONE);
  }

  private static ExternalCa normalize(ExternalCa sent) {
    return new ExternalCa(
        Optional.of("cfssl"),
        sent.url(),
        sent.options().filter(all -> !all.isEmpty()),
        Optional.of(sent.caCert().orElse("")),
        Extra.NONE);
  }

  private static Optional<Long> positive(Optional<Long> number) {
    return number.filter(n -> n > 0);
  }
}
