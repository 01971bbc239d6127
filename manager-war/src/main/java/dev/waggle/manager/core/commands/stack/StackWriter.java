package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.data.deploy.DeployPinner;
import dev.waggle.manager.core.commands.data.deploy.PlanDataSection;
import dev.waggle.manager.core.commands.data.deploy.StackCopies;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.AbsentNames;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackFields;
import dev.waggle.manager.core.rules.network.DefaultEncryption;
import dev.waggle.manager.core.rules.text.SpecDifference;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.NodeNames;
import dev.waggle.model.meta.Words;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackPlan.Action;
import dev.waggle.model.stack.StackPlan.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Writes a stack's objects by the commands that Docker's requests use, and lists what it did. A
 * refusal is thrown, and the caller's draft is dropped with it.
 */
record StackWriter(
    Draft draft,
    DecisionContext context,
    Stack before,
    DesiredStack wanted,
    List<Change> changes,
    List<Note> notes) {
  /**
   * @param leftOver services that are no longer in the file, and stay
   */
  record Written(
      List<Change> changes,
      int unchanged,
      List<Note> notes,
      List<String> leftOver,
      List<StackPlan.DataLine> data,
      List<String> stopped) {}

  static Written write(
      Draft draft,
      DecisionContext context,
      Stack before,
      DesiredStack wanted,
      boolean startsStopped) {
    StackWriter writer =
        new StackWriter(
            draft, context, before, wanted, new ArrayList<>(), new ArrayList<>(wanted.notes()));
    SiteOwners sites = new SiteOwners(before, wanted);
    sites.requireProxy();
    KeyedStacks.check(before, wanted);
    wanted.networks().forEach(writer::writeNetwork);
    wanted.payloads().forEach(writer::writePayload);
    ServicesWriter services =
        new ServicesWriter(draft, context, before, wanted, writer.changes, writer.notes);
    DeployPinner data = new DeployPinner(draft, context, before, wanted);
    data.prepare();
    List<String> leftOver = services.prune();
    int unchanged = services.writeAll(KeptStops.of(before, wanted, startsStopped));
    Stack after = new Stack(draft.state(), before.name());
    sites.requireProtections(after);
    writer.notes.addAll(sites.check(after));
    writer.notes.addAll(sites.unreadableRules(after));
    writer.notes.addAll(new RestartNotes(before, after).notes());

    wanted.source().stream()
        .flatMap(file -> new AbsentNames(after, file).warnings())
        .forEach(writer.notes::add);
    Map<String, String> obstacles = data.pin(writer.changes);
    wanted.services().forEach(new StackCopies(before, wanted)::check);
    PlanDataSection lines =
        new PlanDataSection(before, new Stack(draft.state(), before.name()), wanted, obstacles);
    writer.notes.addAll(lines.notes());
    writer.notes.addAll(data.sharingNotes());
    // A start by hand would meet the empty data, also that of a deferred migration.
    Optional<String> recovery = Recoveries.advice(draft.state(), after.services());
    recovery.ifPresent(advice -> writer.notes.add(Note.warning(advice).asAdvice()));
    Predicate<ServiceSpec> mayStart = recovery.isPresent() ? Stopped::isByHand : Stopped::is;
    List<String> stopped =
        wanted.services().stream()
            .map(ServiceSpec::nameOrEmpty)
            .filter(name -> after.service(name).map(Service::spec).filter(mayStart).isPresent())
            .sorted()
            .toList();
    if (!stopped.isEmpty()) {
      writer.notes.add(Note.info(Stopped.startAdvice(before.name(), stopped)));
    }
    return new Written(
        writer.changes,
        unchanged,
        writer.notes,
        Stream.concat(
                wanted.target().stream().flatMap(target -> target.leftOver().stream()),
                leftOver.stream())
            .distinct()
            .toList(),
        lines.lines(),
        stopped);
  }

  void writeNetwork(NetworkSpec spec) {
    String name = spec.nameOrEmpty();
    NetworkSpec stored =
        draft.state().networks().stream()
            .map(Network::spec)
            .filter(one -> one.nameOrEmpty().equals(name))
            .findFirst()
            .orElse(null);
    if (stored == null) {
      wanted.attempt(
          "network",
          name,
          () -> NetworkCommands.create(spec).decide(draft, context),
          Remedies::ofNetwork);
      List<StackPlan.Field> fields = List.of();
      if (DefaultEncryption.isEncrypted(DefaultEncryption.applied(draft.state(), spec))) {
        fields = List.of(StackFields.hidden("Encrypted", Action.CREATE));
        noteMissingTunnels(name);
      }
      changes.add(new Change("network", name, Action.CREATE, fields));
    } else if (!before.owns(stored.labelsOrEmpty())) {
      notes.add(
          Note.warning(
              "network "
                  + name
                  + " is not of this stack, and is used as it is: declare it external"));
    } else if (!SpecDifference.of(
            stored, DefaultEncryption.comparable(spec, stored), UnaryOperator.identity())
        .isEmpty()) {
      notes.add(
          Note.warning(
              "network "
                  + name
                  + " keeps its settings, because a network cannot be changed: give it another name"));
    }
  }

  private void noteMissingTunnels(String network) {
    List<Node> lacking =
        draft.state().nodes().stream()
            .filter(node ->
                node.bookkeeping().network().stream()
                    .anyMatch(
                        part -> part.reported().overlayReady() && !part.reported().canEncrypt()))
            .toList();
    if (!lacking.isEmpty()) {
      notes.add(
          Note.warning(
                  "network %s is encrypted, so its tasks cannot run on %s: install wireguard-tools there, and see \"waggle doctor\". A network with the label %s=off needs none"
                      .formatted(network, NodeNames.of(lacking), OverlayLabels.ENCRYPT))
              .asAdvice());
    }
  }

  private void writePayload(PayloadSpec spec) {
    boolean secret = spec instanceof SecretSpec;
    String type = secret ? "secret" : "config";
    String name = spec.nameOrEmpty();
    PayloadSpec oldSpec = StackPayloads.current(draft.state(), secret, name).orElse(null);
    wanted.attempt(type, name, () -> StackPayloads.put(draft, spec, context), Remedies::ofPayload);
    PayloadSpec newSpec = StackPayloads.current(draft.state(), secret, name).orElseThrow();
    if (oldSpec == null) {
      changes.add(
          new Change(type, name, Action.CREATE, StackFields.ofFiles(Optional.empty(), newSpec)));
    } else if (!oldSpec.equals(newSpec)) {
      List<StackPlan.Field> files = StackFields.ofFiles(Optional.of(oldSpec), newSpec);
      changes.add(
          new Change(
              type,
              name,
              Action.UPDATE,
              !files.isEmpty()
                  ? files
                  : List.of(
                      StackFields.hidden(
                          oldSpec.hasContentOf(newSpec) ? "Labels" : "Data", Action.UPDATE))));
      List<String> outsideUsers =
          users(secret, name).stream()
              .filter(user -> !user.isOneOff() && !before.owns(user.spec().labelsOrEmpty()))
              .map(Service::name)
              .toList();
      if (!outsideUsers.isEmpty() && !oldSpec.hasContentOf(newSpec)) {
        notes.add(
            Note.warning(
                "services outside the stack keep the old content of %s %s until they are deployed: %s"
                    .formatted(type, name, Words.names(outsideUsers))));
      }
    }
  }

  private List<Service> users(boolean secret, String name) {
    ClusterState state = before.state();
    return (secret
            ? state.secretNamed(name).map(found -> state.servicesUsing(found.id()))
            : state.configNamed(name).map(found -> state.servicesUsing(found.id())))
        .orElse(List.of());
  }
}
