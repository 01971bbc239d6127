package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Resolves a client's reference to an object: by full id, else by name, else by id prefix. No match
 * is rejected as {@code not found}, several matches as {@code ambiguous}.
 */
public final class References {
  private References() {}

  /** The name must match case-sensitively, although names are unique regardless of case. */
  public static Verdict<Service> service(ClusterState state, String reference) {
    return new Search<>("service", state.services(), ServiceId::new)
        .find(
            reference,
            state.serviceNamed(reference).filter(s -> s.name().equals(reference)).stream()
                .toList());
  }

  /** A node's name is its hostname, which need not be unique. */
  public static Verdict<Node> node(ClusterState state, String reference) {
    return new Search<>("node", state.nodes(), NodeId::new)
        .find(
            reference,
            state.nodes().stream()
                .filter(node -> !reference.isEmpty() && node.hostname().equals(reference))
                .toList());
  }

  /** Names of networks are unique. */
  public static Verdict<Network> network(ClusterState state, String reference) {
    return new Search<>("network", state.networks(), NetworkId::new)
        .find(
            reference,
            state.networks().stream().filter(network -> network.name().equals(reference)).toList());
  }

  public static Verdict<Volume> volume(ClusterState state, String reference) {
    return new Search<>("volume", state.volumes(), VolumeId::new)
        .find(
            reference,
            state.volumes().stream().filter(volume -> volume.name().equals(reference)).toList());
  }

  /** A task's name is {@code service.slot.id}. */
  public static Verdict<Task> task(ClusterState state, String reference) {
    return new Search<>("task", state.tasks(), TaskId::new)
        .find(reference, taskNamed(state, reference).stream().toList());
  }

  /** The name matches case-insensitively. */
  public static Verdict<Secret> secret(ClusterState state, String reference) {
    return new Search<>("secret", state.secrets(), SecretId::new)
        .find(reference, state.secretNamed(reference).stream().toList());
  }

  /** The name matches case-insensitively. */
  public static Verdict<Config> config(ClusterState state, String reference) {
    return new Search<>("config", state.configs(), ConfigId::new)
        .find(reference, state.configNamed(reference).stream().toList());
  }

  public static Optional<Task> taskNamed(ClusterState state, String reference) {
    String last = reference.substring(reference.lastIndexOf('.') + 1);
    return Optional.of(last)
        .filter(Ids::isWellFormed)
        .flatMap(id -> state.tasks().get(new TaskId(id)))
        .filter(task -> TaskNames.of(state, task).equals(reference));
  }

  private record Search<K extends Comparable<K>, V>(
      String kind, Table<K, V> table, Function<String, K> id) {

    Verdict<V> find(String reference, List<V> named) {
      Optional<V> exact =
          Ids.isWellFormed(reference) ? table.get(id.apply(reference)) : Optional.empty();
      if (exact.isPresent()) {
        return Verdict.accepted(exact.get());
      }
      return one(reference, named.isEmpty() ? beginningWith(reference) : named);
    }

    private Verdict<V> one(String reference, List<V> found) {
      if (found.size() > 1) {
        return Verdict.refused(Rejection.ambiguous(kind, reference, found.size()));
      }
      return found.isEmpty()
          ? Verdict.refused(Rejection.notFound(kind, reference))
          : Verdict.accepted(found.getFirst());
    }

    private List<V> beginningWith(String prefix) {
      if (prefix.isEmpty() || prefix.length() >= Ids.LENGTH) {
        return List.of();
      }
      String lowest = prefix + "0".repeat(Ids.LENGTH - prefix.length());
      if (!Ids.isWellFormed(lowest)) {
        return List.of();
      }
      return table
          .from(id.apply(lowest))
          .takeWhile(row -> row.getKey().toString().startsWith(prefix))
          .map(Map.Entry::getValue)
          .toList();
    }
  }
}
