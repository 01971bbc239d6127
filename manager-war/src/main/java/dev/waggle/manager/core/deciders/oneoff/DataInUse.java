package dev.waggle.manager.core.deciders.oneoff;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.policy.Stopped;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Says why data that awaits its restore may have been served or restored since its reset. */
record DataInUse(ClusterState state, Recovery recovery, Restore restore) {
  /** The commands of a backup job that leave its data alone. */
  private static final Set<String> READING = Set.of("restic", "list", "verify");

  Optional<String> reason() {
    Recovery.Begin begun = recovery.begun().orElseThrow();
    if (begun.epoch() != state.cluster().orElseThrow().bookkeeping().epoch()) {
      return Optional.of("the swarm's own state was restored");
    }
    if (state.nodes().get(recovery.nodeId()).filter(this::hasPin).isPresent()) {
      return Optional.of("it is pinned to " + recovery.node() + " again");
    }
    return recovery
        .stoppedFor(restore)
        .filter(name -> state.serviceNamed(name).filter(this::keepsAway).isEmpty())
        .filter(name -> !name.equals(restore.job().service()))
        .map(name -> name + " was started or removed")
        .findFirst()
        .or(() ->
            state.services().stream()
                .filter(
                    one -> one.createdAt().isAfter(begun.at()) ? isNewUser(one) : hasNewMount(one))
                .map(one -> one.name() + " was started")
                .findFirst());
  }

  private boolean hasPin(Node node) {
    return restore.data().stream()
        .anyMatch(name -> NodePins.has(node, LocalData.named(name).key()));
  }

  /** A backup job refuses to save new data, and one database is no client of another. */
  private boolean keepsAway(Service service) {
    return Stopped.isByReset(service.spec())
        || BackupJob.of(service.spec()).isPresent()
        || (restore.server().isPresent()
            && allRestores().anyMatch(one -> one.server().equals(Optional.of(service.name()))));
  }

  /** All of a stack count as clients, as for the reset. */
  private boolean isNewUser(Service service) {
    Map<String, String> labels = service.spec().labelsOrEmpty();
    Service origin =
        state.serviceNamed(labels.getOrDefault(OneOff.SERVICE, service.name())).orElse(service);
    if (BackupJob.of(origin.spec()).isEmpty()) {
      return OneOff.stack(labels).or(origin::stack).equals(restore.job().stack())
          || mounts(service);
    }
    List<String> args =
        service.spec().taskTemplateOrEmpty().containerOrEmpty().args().orElse(List.of());
    return service.isOneOff()
        && (args.isEmpty() || !READING.contains(args.getFirst()))
        && allRestores().noneMatch(one -> one.run().equals(Optional.of(service.name())))
        && (origin.name().equals(restore.job().service()) || mounts(service));
  }

  /** The reset has stopped all that mounted the files then. */
  private boolean hasNewMount(Service service) {
    return restore.server().isEmpty()
        && !service.spec().isJob()
        && !Stopped.is(service.spec())
        && mounts(service);
  }

  private boolean mounts(Service service) {
    return DataClaims.mounted(service.spec()).stream()
        .anyMatch(data -> data.writable() && restore.data().contains(NodePins.argument(data)));
  }

  private Stream<Restore> allRestores() {
    return Recoveries.all(state).stream().flatMap(one -> one.restores().stream());
  }
}
