package dev.waggle.model.api;

import dev.waggle.model.api.VolumeReset.Affected;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.OpenEnum;
import dev.waggle.model.meta.Words;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The plan of {@code waggle volume recover}, or how far it has come. The cluster stores it, so that
 * it outlives its client and its node.
 *
 * @param check identifies the plan, so that only what a person has seen is given up
 * @param begun absent in a plan
 * @param restores in the order in which they may run
 * @param awaited the services that must run in the end
 * @param keptStopped the services that a person had stopped before
 * @param stacks those that use the data
 */
@RecordBuilder
public record Recovery(
    NodeId nodeId,
    String node,
    Instant downSince,
    String check,
    Optional<Begin> begun,
    List<Data> data,
    List<Restore> restores,
    List<Affected> awaited,
    List<String> keptStopped,
    List<String> stacks)
    implements RecoveryBuilder.With {

  /**
   * @param epoch the cluster's. In another one, the state may be older than the data
   */
  public record Begin(Instant at, long epoch) {}

  /**
   * One pin of the node.
   *
   * @param name as {@code --use-data} takes it
   * @param ofMember whether it is copied from the other members of its cluster
   * @param stopped the services that stay stopped until it is back
   * @param back whether it holds them no longer
   */
  public record Data(String name, boolean ofMember, List<String> stopped, boolean back) {
    public Data {
      stopped = Copies.of(stopped);
    }

    public Data asBack() {
      return new Data(name, ofMember, stopped, true);
    }
  }

  public record Snapshot(String id, Instant takenAt) {}

  /**
   * What one backup job brings back.
   *
   * @param hosts restic's names for the job
   * @param server the database that it goes through; empty for files
   * @param snapshot absent in a plan
   * @param run the name of its last run
   * @param problem why it has failed, or is left to a person
   */
  @RecordBuilder
  public record Restore(
      Affected job,
      List<String> hosts,
      Optional<String> server,
      List<String> data,
      Optional<Snapshot> snapshot,
      Step step,
      Optional<String> run,
      Optional<String> problem)
      implements RecoveryRestoreBuilder.With {
    public Restore {
      hosts = Copies.of(hosts);
      data = Copies.of(data);
    }

    public Restore at(Step next, String why) {
      return withStep(next).withProblem(Optional.of(why));
    }

    /** The job's arguments. Init scripts or an earlier attempt may have filled the new data. */
    public List<String> command() {
      return List.of(
          "restore",
          server.isPresent() ? "--replace-all" : "--replace",
          snapshot.orElseThrow().id());
    }
  }

  public enum Step implements OpenEnum, ApiNamed {
    /** Somebody may have used or restored the data, so only a person may replace it. */
    MANUAL,
    /** It waits for earlier restores. */
    QUEUED,
    /** It waits for its database to start. */
    STARTING,
    RUNNING,
    RESTORED,
    /** It is tried again on request. */
    FAILED;

    public boolean isActive() {
      return this == QUEUED || this == STARTING || this == RUNNING;
    }
  }

  /**
   * Begins a recovery, or goes on with the one that the node has.
   *
   * @param snapshots by the name of the job. The client has read each
   * @param useData the data that may be used without a restore
   */
  public record Request(
      String node, String check, Map<String, Snapshot> snapshots, List<String> useData) {
    public Request {
      snapshots = Copies.of(snapshots);
      useData = Copies.of(useData);
    }
  }

  public Recovery {
    data = Copies.of(data);
    restores = Copies.of(restores);
    awaited = Copies.of(awaited);
    keptStopped = Copies.of(keptStopped);
    stacks = Copies.of(stacks);
  }

  public boolean isDone() {
    return data.stream().allMatch(Data::back);
  }

  public List<Restore> restoresOf(String name) {
    return restores.stream().filter(one -> one.data().contains(name)).toList();
  }

  /** The services that are stopped for the data of this restore. */
  public Stream<String> stoppedFor(Restore restore) {
    return data.stream()
        .filter(one -> restore.data().contains(one.name()))
        .flatMap(one -> one.stopped().stream());
  }

  /** The data that is not back yet, and for which the service is stopped. */
  public List<String> dataAwaitedBy(String service) {
    return data.stream()
        .filter(one -> !one.back() && one.stopped().contains(service))
        .map(Data::name)
        .toList();
  }

  /** Gives each restore of a plan the snapshot of its job, if that has one. */
  public Recovery choosing(Map<String, Snapshot> snapshots) {
    return withRestores(
        restores.stream()
            .map(one -> one.withSnapshot(Optional.ofNullable(snapshots.get(one.job().service()))))
            .toList());
  }

  /** The data that would start empty, wholly or in part, and so needs a consent by name. */
  public List<String> unsaved() {
    return data.stream()
        .filter(one -> !one.ofMember())
        .map(Data::name)
        .filter(name ->
            restoresOf(name).isEmpty()
                || restoresOf(name).stream().anyMatch(one -> one.snapshot().isEmpty()))
        .toList();
  }

  /** Says what to add, unless these names cover all that would start empty. */
  public Optional<String> refusal(List<String> useData) {
    return useData.containsAll(unsaved())
        ? Optional.empty()
        : Optional.of(
            "nothing was changed, because no backup has all of %s. To go on without that data, add --use-data %s"
                .formatted(Words.names(unsaved()), String.join(",", unsaved())));
  }
}
