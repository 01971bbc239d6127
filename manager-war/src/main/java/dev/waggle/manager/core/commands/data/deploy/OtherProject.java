package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.UsedMount;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a takeover under the wrong name: Compose has run the same directory as another project,
 * whose volumes a new stack would not get.
 */
record OtherProject(Stack before, DesiredStack wanted) {
  Stream<DataLoss.Loss> losses(Service next) {
    Optional<String> directory = wanted.dataScan().query().directory();
    if (directory.isEmpty()
        || wanted.values().filter(values -> !values.after().environment().isEmpty()).isPresent()
        || next.policies().volumeRules().perNode()) {
      return Stream.empty();
    }
    return wanted.dataScan().inventory().reports().entrySet().stream()
        .flatMap(node ->
            node.getValue().containers().stream()
                .filter(one -> one.directory().equals(directory) && isPredecessor(one, next))
                .map(one -> loss(next, one, node.getKey())))
        .sorted(Comparator.comparing(DataLoss.Loss::text))
        .limit(1);
  }

  /** A project that has become a stack is taken over, so another name means a second stack. */
  private boolean isPredecessor(DataUser container, Service next) {
    return container.isOfCompose()
        && !container.project().equals(before.name())
        && !before.state().hasStack(container.project())
        && container.service().equals(before.shortName(next.name()))
        && container.mounts().stream()
            .filter(mount -> mount.writable() && Labels.isVolumeName(mount.source()))
            .anyMatch(mount -> startsEmpty(next, mount));
  }

  private boolean startsEmpty(Service next, UsedMount had) {
    if (had.anonymous() && ComposeContainers.mayHoldData(next.spec(), had.target())) {
      return next.policies().volumeRules().keepsAnonymous().orElse(false)
          && wanted.dataScan().keptVolumes(next.name(), 1).isEmpty();
    }
    return Specs.mountAt(next.spec(), had.target())
        .flatMap(mount -> LocalData.of(next.name(), mount, 1))
        .filter(data -> !data.source().equals(had.source()))
        .filter(data -> wanted.dataScan().of(before.state(), data).copies() == 0)
        .isPresent();
  }

  private DataLoss.Loss loss(Service next, DataUser container, NodeId node) {
    return new DataLoss.Loss(
        next.name(),
        next.name() + ":empty",
        "it starts empty, but Compose has run this directory as the project %s, whose container %s on %s has volumes"
            .formatted(
                container.project(),
                container.name(),
                Locator.names(before.state(), List.of(node))),
        "To take them over, put COMPOSE_PROJECT_NAME=%s into .env, and give the deploy no other name"
            .formatted(ShellWord.quoted(container.project())));
  }
}
