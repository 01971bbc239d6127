package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.VolumeOptions;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a stack from objects that another's key has created first: the key of {@code shop} can name
 * {@code shop_staging_data} before there is a stack {@code shop_staging}.
 */
final class KeyedStacks {
  private KeyedStacks() {}

  /** Returns the names of the stacks that have a key. */
  static Stream<String> in(ClusterState state) {
    return state.cluster().stream()
        .flatMap(cluster -> cluster.bookkeeping().clients().stream())
        .flatMap(client -> client.stack().stream())
        .distinct();
  }

  static void check(Stack before, DesiredStack wanted) {
    in(before.state())
        .filter(
            other -> before.name().startsWith(other + "_") || other.startsWith(before.name() + "_"))
        .forEach(other -> check(before, wanted, new Stack(before.state(), other)));
  }

  private static void check(Stack before, DesiredStack wanted, Stack other) {
    Set<String> taken = volumes(other.services().stream().map(it -> it.spec()), other);
    taken.removeAll(volumes(before.services().stream().map(it -> it.spec()), before));
    Set<String> networks =
        other.networks().stream().map(NetworkSpec::nameOrEmpty).collect(Collectors.toSet());
    Stream.of(
            volumes(wanted.services().stream(), before).stream().filter(taken::contains),
            wanted.networks().stream().map(NetworkSpec::nameOrEmpty).filter(networks::contains),
            wanted.payloads().stream()
                .flatMap(spec ->
                    StackPayloads.current(
                        before.state(), spec instanceof SecretSpec, spec.nameOrEmpty())
                        .stream())
                .filter(stored -> other.owns(stored.labelsOrEmpty()))
                .map(stored -> stored.nameOrEmpty()))
        .flatMap(names -> names)
        .findFirst()
        .ifPresent(name -> {
          throw RejectedException.badParameter(
              "%s is of the stack %s, which has a key: choose another name, or declare it external to share it"
                  .formatted(Printable.line(name), other.name()));
        });
  }

  /** The volumes that the stack declares as its own. */
  private static Set<String> volumes(Stream<ServiceSpec> specs, Stack stack) {
    return specs
        .flatMap(spec -> spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream())
        .filter(mount ->
            stack.owns(mount.volumeOptions().flatMap(VolumeOptions::labels).orElse(Map.of())))
        .flatMap(mount -> mount.source().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
