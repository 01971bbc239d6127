package dev.waggle.manager.core.state;

import static java.util.stream.Collectors.toUnmodifiableMap;

import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The kinds of stored objects, each with its table of the state, in the order in which a snapshot
 * holds them and a split transaction must write them.
 */
public enum ObjectKind {
  CLUSTER(Cluster.class, StoredObject::key, Function.identity(), Cluster::withVersion),
  NODE(Node.class, Node::id, NodeId::new, Node::withVersion),
  NETWORK(Network.class, Network::id, NetworkId::new, Network::withVersion),
  SECRET(Secret.class, Secret::id, SecretId::new, Secret::withVersion),
  CONFIG(Config.class, Config::id, ConfigId::new, Config::withVersion),
  VOLUME(Volume.class, Volume::id, VolumeId::new, Volume::withVersion),
  IMAGE(StoredImage.class, StoredObject::key, Function.identity(), StoredImage::withVersion),
  SERVICE(Service.class, Service::id, ServiceId::new, Service::withVersion),
  RETAINED_SPEC(
      RetainedSpec.class, StoredObject::key, Function.identity(), RetainedSpec::withVersion),
  TASK(Task.class, Task::id, TaskId::new, Task::withVersion),
  CONSOLE_SESSION(
      ConsoleSession.class, ConsoleSession::id, ConsoleSessionId::new, ConsoleSession::withVersion),
  STACK_REVISION(
      StackRevision.class, StoredObject::key, Function.identity(), StackRevision::withVersion),
  STACK_VALUES(StackValues.class, StoredObject::key, Function.identity(), StackValues::withVersion);

  private static final Map<Class<?>, ObjectKind> BY_TYPE =
      Stream.of(values()).collect(toUnmodifiableMap(kind -> kind.table.type(), kind -> kind));

  final TableType<?, ?> table;

  /**
   * Defines a kind and its table.
   *
   * @param id key of an object in its table
   * @param idOf parses such a key from its text
   * @param withVersion copies an object with a new version
   */
  <K extends Comparable<K>, T extends StoredObject> ObjectKind(
      Class<T> type,
      Function<? super T, K> id,
      Function<String, K> idOf,
      BiFunction<T, Version, T> withVersion) {
    this.table = new TableType<>(type, id, idOf, withVersion);
  }

  public static ObjectKind of(StoredObject object) {
    return Objects.requireNonNull(BY_TYPE.get(object.getClass()), "a class without a kind");
  }
}
