package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.PinNote;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes a node's pins. A pin is a label that ties a volume or host path to the node. Its
 * {@link PinNote} records whether the data is known to exist ("written").
 */
public final class NodePins {
  private NodePins() {}

  public static boolean has(Node node, String key) {
    return node.spec().labelsOrEmpty().containsKey(Label.PIN.key() + key);
  }

  public static PinNote note(Node node, String key) {
    return notes(node).getOrDefault(key, PinNote.NONE);
  }

  /** Whether the node has a pin for data that is known to have existed there. */
  public static boolean isWritten(Node node, String key) {
    return has(node, key) && !note(node, key).unwritten();
  }

  /** Returns the data that the pin refers to, even if no service mounts it. */
  public static LocalData data(Node node, String key) {
    return data(key, note(node, key));
  }

  public static LocalData data(String key, PinNote note) {
    Optional<String> path = note.path();
    return new LocalData(key, LocalData.isKeyOfPath(key) ? path.orElse(key) : key, path, "", true);
  }

  /** Adds a pin for data that is known to exist on the node. */
  public static Node withWritten(Node node, LocalData data) {
    return withNewerCopyKept(node, data.key(), new PinNote(data.path(), false, false, false));
  }

  /** Adds a pin for data that a task may still have to create. */
  public static Node withUnwritten(Node node, LocalData data) {
    return withNewerCopyKept(
        node, data.key(), new PinNote(data.path(), true, note(node, data.key()).manual(), false));
  }

  /** Only a person decides between a pin and a {@link NewerCopy}. */
  private static Node withNewerCopyKept(Node node, String key, PinNote note) {
    return with(node, key, note.withNewerOn(note(node, key).newerOn()));
  }

  public static Node with(Node node, String key, PinNote note) {
    if (has(node, key) && note(node, key).equals(note)) {
      return node;
    }
    Map<String, String> labels = new TreeMap<>(node.spec().labelsOrEmpty());
    labels.putIfAbsent(Label.PIN.key() + key, "here");
    return withNotes(node.withSpec(node.spec().withLabels(labels)), Map.of(key, note));
  }

  public static Node without(Node node, String key) {
    Map<String, String> labels = new TreeMap<>(node.spec().labelsOrEmpty());
    labels.remove(Label.PIN.key() + key);
    return withNotes(node.withSpec(node.spec().withLabels(labels)), Map.of(key, PinNote.NONE));
  }

  /**
   * Replaces the pin by the mark of an old copy. A new pin or {@link #without} removes the mark.
   */
  public static Node withOldCopy(Node node, LocalData data) {
    return withMark(node, data.key(), new PinNote(data.path(), false, false, true));
  }

  public static Node withMark(Node node, String key, PinNote oldCopy) {
    return withNotes(without(node, key), Map.of(key, oldCopy));
  }

  /** Whether the node has a copy that a person has given up. */
  public static boolean isGivenUp(Node node, String key) {
    return note(node, key).givenUp() && !has(node, key);
  }

  /** Returns a new map with the notes of the node's pins and old copies. */
  public static Map<String, PinNote> all(Node node) {
    Map<String, PinNote> all = new TreeMap<>();
    knownKeys(node).forEach(key -> all.put(key, note(node, key)));
    return all;
  }

  /** The keys of the node's pins and of its old copies. */
  public static Stream<String> knownKeys(Node node) {
    return Stream.concat(
        Labels.pins(node.spec()).stream(), oldCopies(node).stream().map(LocalData::key));
  }

  /** The copies that moves and resets have left on the node. */
  public static List<LocalData> oldCopies(Node node) {
    return notes(node).keySet().stream()
        .filter(key -> note(node, key).movedAway())
        .map(key -> data(node, key))
        .toList();
  }

  /**
   * Marks the pins that a client added as manual and unwritten, since the volume may not exist yet.
   * A pin for a service scaled to 0 counts as moved, so its data must already be there.
   */
  public static Node markManualPins(ClusterState state, Node before, Node after) {
    return withNotes(
        after,
        Labels.pins(after.spec()).stream()
            .filter(key -> !has(before, key) && !isOfScaledToZero(state, key))
            .collect(
                Collectors.toMap(
                    key -> key, _ -> new PinNote(Optional.empty(), true, true, false))));
  }

  private static boolean isOfScaledToZero(ClusterState state, String key) {
    return state.servicesWithPolicies().stream()
        .map(Service::spec)
        .filter(ServiceSpec::isScaledToZero)
        .anyMatch(spec ->
            AnonymousVolumes.serviceOf(key).equals(spec.name())
                || DataClaims.mounted(spec).stream().anyMatch(data -> data.key().equals(key)));
  }

  /** Stores the node if the change makes a difference. */
  public static void change(Draft draft, Instant now, NodeId id, UnaryOperator<Node> change) {
    Optional<Node> old = draft.state().nodes().get(id);
    Optional<Node> next = old.map(change);
    if (!next.equals(old)) {
      draft.byPolicy(Label.VOLUMES, () -> draft.put(next.orElseThrow().withUpdatedAt(now)));
    }
  }

  /** Returns instructions for moving a service and its data off the node. */
  public static String howToMove(ClusterState state, Node node, LocalData data, ServiceSpec spec) {
    if (node.status().state() == NodeState.DOWN && DataClaims.replicatesItself(spec)) {
      // Scaling to 0 would stop the members that still serve.
      return "If the machine is lost and the other replicas go on, let this one start empty on another: \"%s\""
          .formatted(DataCommands.recover(argument(state, node)));
    }
    return node.status().state() == NodeState.DOWN
        ? "If it is lost for good, restore its backups: \"%s\". If its machine joins again, the pin follows once the data is recognized there. To confirm that yourself, or after copying the data to another node, scale it to 0 and move the pin: \"%s\", then \"%s\". To start empty: \"%s\""
            .formatted(
                DataCommands.recover(argument(state, node)),
                removalCommand(data, node),
                command(List.of(data)),
                resetCommand(state, node, data))
        : "To run it elsewhere: \"" + moveCommand(data) + "\"";
  }

  public static String moveCommand(LocalData data) {
    return "waggle volume move " + argument(data) + " NODE";
  }

  /** A lost node has taken all its data along, so one command gives up all. */
  public static String resetCommand(ClusterState state, Node node, LocalData data) {
    return node.status().state() == NodeState.DOWN && Labels.pins(node.spec()).size() > 1
        ? DataCommands.resetNode(argument(state, node))
        : DataCommands.reset(argument(data));
  }

  /** Returns the node's name for a command line, or its id if the name is ambiguous or unsafe. */
  public static String argument(ClusterState state, Node node) {
    String name = node.displayName();
    return name.matches("\\w[\\w.-]*")
            && state.nodes().stream().filter(other -> other.displayName().equals(name)).count() == 1
        ? name
        : node.id().value();
  }

  /** Names the data in a command line, without a need for quotes. */
  public static String argument(LocalData data) {
    return data.source().matches("[\\w./-]+") ? data.source() : data.key();
  }

  public static String removalCommand(LocalData data, Node node) {
    return "docker node update --label-rm " + Label.PIN.key() + data.key() + " " + node.id();
  }

  /** Returns the command with which an operator pins the data to a node. */
  public static String command(List<LocalData> data) {
    return command(data, "NODE");
  }

  public static String command(List<LocalData> data, String node) {
    return data.stream()
        .map(one -> " --label-add " + Label.PIN.key() + one.key() + "=here")
        .distinct()
        .limit(10)
        .collect(Collectors.joining("", "docker node update", " " + node));
  }

  private static Map<String, PinNote> notes(Node node) {
    return node.bookkeeping().pins().orElse(Map.of());
  }

  private static Node withNotes(Node node, Map<String, PinNote> added) {
    Map<String, PinNote> notes = new TreeMap<>(notes(node));
    notes.putAll(added);
    notes
        .entrySet()
        .removeIf(pin ->
            has(node, pin.getKey()) == pin.getValue().movedAway()
                || pin.getValue().equals(PinNote.NONE));
    return node.withBookkeeping(
        node.bookkeeping().withPins(notes.isEmpty() ? Optional.empty() : Optional.of(notes)));
  }
}
