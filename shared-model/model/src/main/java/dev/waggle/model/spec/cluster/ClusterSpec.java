package dev.waggle.model.spec.cluster;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Driver;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The user-defined settings of the cluster. */
@RecordBuilder
public record ClusterSpec(
    Optional<String> name,
    Optional<Map<String, String>> labels,
    Optional<OrchestrationConfig> orchestration,
    Optional<RaftSettings> raft,
    Optional<DispatcherConfig> dispatcher,
    Optional<CaConfig> caConfig,
    Optional<TaskDefaults> taskDefaults,
    Optional<EncryptionConfig> encryptionConfig,
    Extra extra)
    implements ClusterSpecBuilder.With {
  public ClusterSpec {
    labels = labels.map(Copies::of);
  }

  /** The settings of a new cluster. */
  public static final ClusterSpec DEFAULT =
      new ClusterSpec(
          Optional.of("default"),
          Optional.of(Map.of()),
          Optional.of(new OrchestrationConfig(Optional.of(5L), Extra.NONE)),
          Optional.of(RaftSettings.DEFAULT),
          Optional.of(new DispatcherConfig(Optional.of(Duration.ofSeconds(5)), Extra.NONE)),
          Optional.of(CaConfig.DEFAULT),
          Optional.of(new TaskDefaults(Optional.empty(), Extra.NONE)),
          Optional.of(new EncryptionConfig(Optional.of(false), Extra.NONE)),
          Extra.NONE);

  /** The number of finished tasks kept per slot; 0 if unset. A negative value keeps all. */
  public long taskHistoryRetentionLimit() {
    return orchestration.flatMap(OrchestrationConfig::taskHistoryRetentionLimit).orElse(0L);
  }

  /** The heartbeat period as set through the API; 5 s if unset. */
  public Duration heartbeatPeriod() {
    return dispatcher
        .flatMap(DispatcherConfig::heartbeatPeriod)
        .filter(d -> !d.isZero())
        .orElse(Duration.ofSeconds(5));
  }

  /** The lifetime of a node's certificate; 90 days if unset. */
  public Duration nodeCertExpiry() {
    return caConfig
        .flatMap(CaConfig::nodeCertExpiry)
        .filter(d -> !d.isZero())
        .orElse(CaConfig.DEFAULT_EXPIRY);
  }

  public List<ExternalCa> externalCas() {
    return caConfig.flatMap(CaConfig::externalCas).orElse(List.of());
  }

  /** The log driver for services that specify none. */
  public Optional<Driver> defaultLogDriver() {
    return taskDefaults.flatMap(TaskDefaults::logDriver).filter(Driver::isSet);
  }

  public boolean autoLockManagers() {
    return encryptionConfig.flatMap(EncryptionConfig::autoLockManagers).orElse(false);
  }

  public Map<String, String> labelsOrEmpty() {
    return labels.orElse(Map.of());
  }

  public ClusterSpec withName(String name) {
    return withName(Optional.of(name));
  }

  public ClusterSpec withCaConfig(CaConfig caConfig) {
    return withCaConfig(Optional.of(caConfig));
  }

  public ClusterSpec withEncryptionConfig(EncryptionConfig encryptionConfig) {
    return withEncryptionConfig(Optional.of(encryptionConfig));
  }
}
