package dev.waggle.cli.migrate;

import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.cli.migrate.Step.Kind;
import dev.waggle.cli.migrate.Step.Write;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.cluster.RaftSettings;
import dev.waggle.model.spec.cluster.TaskDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Plans the import of swarm settings. Copies the safe ones where this swarm has the default. */
final class SwarmStep {
  private final ClusterSpec docker;
  private final List<String> copied = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private ClusterSpec merged;

  private SwarmStep(ClusterSpec docker, ClusterSpec waggle) {
    this.docker = docker;
    this.merged = waggle;
  }

  static Step of(Inventory.Swarm docker, Inventory.Swarm waggle) {
    SwarmStep step = new SwarmStep(docker.spec(), waggle.spec());
    step.copySafeSettings();
    step.addManualNotes();
    if (!initOptions(docker).equals(initOptions(waggle))) {
      step.notes.add("Only swarm init sets these. Docker has: " + initOptions(docker));
    }
    if (step.copied.isEmpty()) {
      return Step.ofDiff(Kind.SWARM, "settings", step.notes);
    }
    return Step.of(Kind.SWARM, "settings", Action.UPDATE, String.join(", ", step.copied))
        .withNotes(step.notes)
        .withWrites(Write.post("/swarm/update?version=" + waggle.version().index(), step.merged));
  }

  private void copySafeSettings() {
    copy(
        "task history limit",
        ClusterSpec::taskHistoryRetentionLimit,
        spec -> spec.withOrchestration(docker.orchestration()));
    copy(
        "certificate expiry",
        ClusterSpec::nodeCertExpiry,
        spec ->
            spec.withCaConfig(
                spec.caConfig()
                    .orElse(CaConfig.DEFAULT)
                    .withNodeCertExpiry(Optional.of(docker.nodeCertExpiry()))));
    copy(
        "default log driver",
        spec -> spec.taskDefaults().flatMap(TaskDefaults::logDriver),
        spec -> spec.withTaskDefaults(docker.taskDefaults()));
    copy("labels", ClusterSpec::labelsOrEmpty, spec -> spec.withLabels(docker.labels()));
  }

  private void copy(String name, Function<ClusterSpec, ?> value, UnaryOperator<ClusterSpec> set) {
    if (value.apply(merged).equals(value.apply(docker))) {
      return;
    }
    if (value.apply(merged).equals(value.apply(ClusterSpec.DEFAULT))) {
      merged = set.apply(merged);
      copied.add(name);
    } else {
      notes.add("This swarm keeps its own " + name + ".");
    }
  }

  private void addManualNotes() {
    if (docker.autoLockManagers() && !merged.autoLockManagers()) {
      notes.add("Docker's managers have autolock. Turn it on here, and store the new key:");
      notes.add("  docker swarm update --autolock");
    }
    if (!docker.heartbeatPeriod().equals(merged.heartbeatPeriod())) {
      notes.add(
          "Docker has another heartbeat. Here a longer one delays every failover. To copy it:");
      notes.add(
          "  docker swarm update --dispatcher-heartbeat "
              + docker.heartbeatPeriod().toMillis()
              + "ms");
    }
    Optional<Long> interval = docker.raft().flatMap(RaftSettings::snapshotInterval);
    if (interval.isPresent()
        && !interval.equals(merged.raft().flatMap(RaftSettings::snapshotInterval))) {
      notes.add("Docker has another snapshot interval. To copy it:");
      notes.add("  docker swarm update --snapshot-interval " + interval.get());
    }
    if (!docker.externalCas().isEmpty() && merged.externalCas().isEmpty()) {
      notes.add(
          "Docker has an external CA. To use it here, with its root certificate in root.pem (this replaces the join tokens):");
      notes.add(
          "  docker swarm ca --rotate --ca-cert root.pem"
              + docker.externalCas().stream()
                  .flatMap(ca -> ca.url().stream())
                  .distinct()
                  .map(url ->
                      " --external-ca 'protocol=cfssl,url="
                          + url.replace("'", "%27").replace(",", "%2C")
                          + "'")
                  .collect(Collectors.joining()));
    }
  }

  /** A swarm that predates these options does not report them, and uses their defaults. */
  private static String initOptions(Inventory.Swarm swarm) {
    return "--default-addr-pool %s --default-addr-pool-mask-length %d --data-path-port %d"
        .formatted(
            String.join(",", swarm.pools()),
            swarm.poolPrefix(),
            swarm.dataPathPort() == 0 ? 4789 : swarm.dataPathPort());
  }
}
