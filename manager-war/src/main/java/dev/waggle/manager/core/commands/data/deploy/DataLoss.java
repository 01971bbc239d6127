package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.model.stack.DataHistory;
import dev.waggle.model.stack.DataHistory.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the data that a service has had, or expects, and would run without. */
record DataLoss(Stack before, Stack after, DesiredStack wanted, DataHistory history) {

  /**
   * @param name what {@code --use-data} must have
   * @param remedy how to keep the data
   */
  record Loss(String service, String name, String text, String remedy) {
    String refusal(String problem, List<String> names) {
      return "%s. Nothing was changed. %s. If the change is meant, add --use-data %s"
          .formatted(problem, Printable.line(remedy), String.join(",", names));
    }
  }

  /** Data that a service stops using. */
  private record Left(String service, LocalData data, String target) {}

  /**
   * @param dropped the services that stay although they have left the file
   * @param old the old data that returns. Its consent is also one to leave the newer
   */
  List<Loss> all(List<String> dropped, List<String> old) {
    // What a release has brought is not real yet, unless that release is good or has lasted.
    boolean undoes =
        !history.users().isEmpty() && before.newest().filter(one -> !one.isGood()).isPresent();
    List<String> real = DataHistory.dataOf(history.users());
    return Stream.of(
            left(dropped)
                .filter(one -> targets(after.service(one.service()).orElseThrow(), old).isEmpty())
                .filter(one -> !undoes || real.contains(one.data().location()))
                .filter(one -> wanted.dataScan().mayHaveFiles(before.state(), one.data()))
                .map(this::loss),
            after.services().stream().flatMap(this::coveredVolumes),
            after.services().stream().flatMap(this::missingVolumes),
            after.services().stream().flatMap(new OtherProject(before, wanted)::losses),
            after.services().stream().flatMap(service -> ownFiles(service).stream()))
        .flatMap(losses -> losses)
        .distinct()
        .toList();
  }

  /** Whether the services leave data, and nothing was ever written to it. */
  boolean leavesOnlyEmptyData(List<String> dropped) {
    List<Left> left = left(dropped).toList();
    return !left.isEmpty()
        && left.stream().allMatch(one -> wanted.dataScan().isEmpty(before.state(), one.data()));
  }

  private Stream<Left> left(List<String> dropped) {
    Map<String, List<Write>> had = new TreeMap<>();
    if (before.services().isEmpty()) {
      history.users().forEach((name, user) -> had.put(name, user.writes()));
    }
    before.services().stream()
        .filter(old -> !old.isOneOff() && !old.policies().volumeRules().perNode())
        .forEach(old -> had.put(old.name(), DataUse.writes(old.spec())));
    List<Service> users =
        after.services().stream().filter(one -> !dropped.contains(one.name())).toList();
    List<Left> left = new ArrayList<>();
    had.forEach((name, writes) -> {
      Optional<Service> same = users.stream().filter(one -> one.name().equals(name)).findFirst();
      for (Write write : Stream.concat(writes.stream(), anonymous(name, same)).toList()) {
        // A slot that is scaled away takes no data from the others.
        List<String> ofSlots =
            Stream.concat(Stream.of(write), writes.stream())
                .filter(other -> other.target().equals(write.target()))
                .map(Write::data)
                .toList();
        boolean isMounted = users.stream().anyMatch(any -> !targets(any, ofSlots).isEmpty());
        same.or(() -> users.stream().filter(one -> isRenamed(one, had, write)).findFirst())
            .filter(next ->
                same.isEmpty() || next.spec().isJob() ? !isMounted : lacks(next, write, ofSlots))
            .map(next -> new Left(next.name(), LocalData.named(write.data()), write.target()))
            .ifPresent(left::add);
      }
    });
    return left.stream();
  }

  /** An anonymous volume has its service's name, so it does not follow a renamed one. */
  private Stream<Write> anonymous(String name, Optional<Service> same) {
    if (same.isPresent()) {
      return Stream.empty();
    }
    return before.service(name).stream()
        .flatMap(old ->
            VolumePins.of(before.state()).pinnedData(old, 1).stream()
                .filter(data -> AnonymousVolumes.serviceOf(data.source()).isPresent())
                .map(data -> new Write(data.source(), "", DataUse.repository(old.spec()))));
  }

  private static boolean isRenamed(Service next, Map<String, List<Write>> had, Write write) {
    return !had.containsKey(next.name())
        && !next.spec().isJob()
        && DataUse.repository(next.spec()).equals(write.repository());
  }

  /** Data may move to another target, unless the program still looks at the old one. */
  private boolean lacks(Service next, Write write, List<String> data) {
    List<String> targets = targets(next, data);
    if (targets.contains(LocalData.normalized(write.target()))
        || Specs.hasDirectoryAt(next.spec(), write.target())) {
      return false;
    }
    return targets.isEmpty()
        || Specs.mountAt(next.spec(), write.target()).isPresent()
        || before.service(next.name()).map(DataLoss::program).equals(Optional.of(program(next)));
  }

  private static List<?> program(Service service) {
    ContainerSpec container = service.spec().taskTemplateOrEmpty().containerOrEmpty();
    return List.of(
        container.image(),
        container.command(),
        container.args(),
        container.env(),
        container.configsOrEmpty());
  }

  /** Where the service mounts any of this data, also read-only or as a cache. */
  private static List<String> targets(Service service, List<String> data) {
    return Specs.mounts(service.spec()).stream()
        .filter(mount ->
            data.contains(LocalData.sourceOf(service.name(), mount, 1))
                || DataUse.location(service.spec(), mount, 1).filter(data::contains).isPresent())
        .map(mount -> LocalData.normalized(mount.target().orElse("")))
        .toList();
  }

  private Loss loss(Left left) {
    LocalData data = left.data();
    String at = left.target().isEmpty() ? "" : " at " + left.target();
    return new Loss(
        left.service(),
        NodePins.argument(data),
        VolumePins.of(before.state())
            .holder(data)
            .map(node ->
                "it no longer mounts the pinned %s%s. That data stays on %s"
                    .formatted(data.kindAndName(), at, node.displayName()))
            .orElse("it no longer mounts " + data.kindAndName() + at),
        !Labels.isVolumeName(data.source())
            ? "To keep it, mount it again"
            : "To keep it, mount it again. A renamed volume finds it by \"name: %s\""
                .formatted(data.source()));
  }

  /** A kept anonymous volume, in whose place the service gets another mount. */
  private Stream<Loss> coveredVolumes(Service next) {
    VolumePins pins = VolumePins.of(before.state());
    return before.service(next.name()).stream()
        .flatMap(old ->
            DataAdvice.coveredVolumes(next.spec())
                .filter(kept -> DataAdvice.coveredVolumes(old.spec()).noneMatch(kept::equals)))
        .filter(kept ->
            pins.holder(kept).isPresent() && targets(next, List.of(kept.source())).isEmpty())
        .map(kept -> loss(new Left(next.name(), kept, kept.target())));
  }

  /** The engine would create it empty. Only an external volume lacks the stack's label. */
  private Stream<Loss> missingVolumes(Service next) {
    return Specs.mounts(next.spec()).stream()
        .filter(mount -> mount.volumeOptions().flatMap(VolumeOptions::labels).isEmpty())
        .flatMap(mount -> LocalData.of(next.name(), mount, 1).stream())
        .filter(data -> !data.isBind() && wanted.dataScan().isGone(before.state(), data))
        .filter(data -> !wanted.memory().volumes().containsValue(data.source()))
        .filter(data ->
            before.state().services().stream()
                .allMatch(old -> targets(old, List.of(data.source())).isEmpty()))
        .map(data ->
            new Loss(
                next.name(),
                NodePins.argument(data),
                "no node has the external " + data.kindAndName() + ", so it starts empty",
                "Correct its name, or create it on a node"));
  }

  private Optional<Loss> ownFiles(Service next) {
    return before
        .service(next.name())
        .filter(old -> !TaskStaleness.isSameRelease(old, next))
        .flatMap(old -> OwnFiles.loss(before, wanted.dataScan(), old.name()));
  }
}
