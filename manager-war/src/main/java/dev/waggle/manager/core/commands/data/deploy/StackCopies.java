package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.RemovedStacks;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.RemovedStack;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a copy of a stack from beginning to write the original's data. Another stack is the
 * original if it writes the data in a service that this file has, too, or did so until it was
 * removed. Such a file gives both stacks the same absolute path or external volume, so only a label
 * can say that they are meant to share it.
 */
public record StackCopies(Stack before, DesiredStack wanted) {
  /** Throws if the service of a deploy or run is refused. A rollback returns to what has run. */
  public void check(ServiceSpec spec) {
    if (wanted.target().isPresent() || mayShare(spec)) {
      return;
    }
    for (Mount mount : Specs.mounts(spec)) {
      String data = DataUse.location(spec, mount, 1).orElse(null);
      if (data != null && mount.isWritable() && !isWrittenAlready(data, spec)) {
        for (Stack other : others()) {
          writers(other, data)
              .filter(name -> isOriginal(other, name, data))
              .filter(name -> !hasOwnDisk(spec, mount, data, other.service(name)))
              .findFirst()
              .ifPresent(name -> refuse(spec, mount, data, other, name));
        }
      }
    }
  }

  private List<Stack> others() {
    return Stream.concat(
            before.state().services().stream().flatMap(service -> service.stack().stream()),
            RemovedStacks.all(before.state()).stream().map(RemovedStack::name))
        .distinct()
        .filter(name -> !name.equals(before.name()))
        .map(name -> new Stack(before.state(), name))
        .toList();
  }

  /** Those of a removed stack count as long as the data may exist. */
  private Stream<String> writers(Stack stack, String data) {
    if (stack.state().hasStack(stack.name())) {
      return stack.services().stream()
          .filter(service -> mountsOf(service.spec(), data).anyMatch(Mount::isWritable))
          .map(Service::name);
    } else if (wanted.dataScan().isGone(stack.state(), LocalData.named(data))) {
      return Stream.empty();
    }
    return new DataUse(stack)
        .history().users().entrySet().stream()
            .filter(
                user -> user.getValue().writes().stream().anyMatch(one -> one.data().equals(data)))
            .map(Map.Entry::getKey);
  }

  private static boolean mayShare(ServiceSpec spec) {
    return hasSharedLabel(spec) || Labels.policies(spec).volumeRules().overlap();
  }

  private static boolean hasSharedLabel(ServiceSpec spec) {
    return Label.VOLUMES_SHARED.is(spec.labelsOrEmpty(), "true");
  }

  /**
   * So the original is never refused, nor a stack that shared before. The label for sharing is for
   * one service. {@code pinned-overlap} is older than this rule, and an original may have it.
   */
  private boolean isWrittenAlready(String data, ServiceSpec spec) {
    boolean wroteUntilRemoved =
        !before.state().hasStack(before.name())
            && RemovedStacks.named(before.state(), before.name())
                .flatMap(RemovedStack::written)
                .filter(all -> all.contains(data))
                .isPresent();
    return wroteUntilRemoved
        || writers(before, data)
            .anyMatch(own ->
                own.equals(spec.nameOrEmpty())
                    || before.service(own).filter(one -> hasSharedLabel(one.spec())).isEmpty());
  }

  /** In another project a service of that name is the same only if it mounts the data, too. */
  private boolean isOriginal(Stack other, String service, String data) {
    String namesake = before.name() + "_" + other.shortName(service);
    Optional<String> directory = wanted.source().flatMap(kept -> kept.source().directory());
    boolean isSameProject = directory.isPresent() && directory.equals(other.directory());
    return wanted.inactive().contains(namesake)
        || wanted.services().stream()
            .filter(own -> own.nameOrEmpty().equals(namesake))
            .anyMatch(own -> isSameProject || mountsOf(own, data).findAny().isPresent());
  }

  /** A removed service has no constraints any more, so the nodes tell where its path is. */
  private boolean hasOwnDisk(ServiceSpec spec, Mount mount, String data, Optional<Service> other) {
    ClusterState state = before.state();
    LocalData path = LocalData.named(data);
    if (MountKind.of(mount) != MountKind.PATH) {
      return false;
    } else if (other.isPresent()) {
      return DataGroup.areKeptApart(state, List.of(spec, other.get().spec()));
    } else if (!wanted.dataScan().covers(path)) {
      return false;
    }
    DataCopies copies = wanted.dataScan().of(state, path);
    List<Node> allowed =
        state.nodes().stream().filter(DataGroup.allowedFor(List.of(spec))).toList();
    return !allowed.isEmpty()
        && allowed.stream()
            .noneMatch(node -> copies.isOn(node.id()) || copies.silent().containsKey(node.id()));
  }

  private static Stream<Mount> mountsOf(ServiceSpec spec, String data) {
    return Specs.mounts(spec).stream()
        .filter(one -> DataUse.location(spec, one, 1).equals(Optional.of(data)));
  }

  private void refuse(ServiceSpec spec, Mount mount, String data, Stack other, String service) {
    String why =
        "it would write to %s, which the stack %s %s in %s. Give this stack its own data at %s, as by a second -c file that mounts a new volume there. To share the data, add %s=true to deploy.labels"
            .formatted(
                data,
                other.name(),
                other.service(service).isPresent() ? "uses" : "used",
                service,
                mount.target().orElse(""),
                Label.VOLUMES_SHARED.key());
    wanted.attempt(
        "service",
        spec.nameOrEmpty(),
        () -> Verdict.refused(Rejection.badParameter(Printable.line(why))));
  }
}
