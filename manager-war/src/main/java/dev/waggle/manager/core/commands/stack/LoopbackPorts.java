package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.lookup.PublishedPorts;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Fits a stack's loopback ports into the swarm, where a port number belongs to one service. */
public final class LoopbackPorts {
  private LoopbackPorts() {}

  /** Leaves out those that cannot be published: the stack works without them. */
  public static DesiredStack fit(Stack stack, DesiredStack wanted) {
    List<Note> notes = new ArrayList<>(wanted.notes());
    List<ServiceSpec> services = new ArrayList<>();
    for (ServiceSpec spec : wanted.services()) {
      Note place = wanted.places().getOrDefault(spec.nameOrEmpty(), Note.warning(""));
      services.add(
          spec.hasLoopbackPort()
              ? withoutClosed(
                  stack,
                  wanted,
                  spec,
                  text -> notes.add(place.withMessage(Note.Level.WARNING, text)))
              : spec);
    }
    return wanted.withServices(services).withNotes(notes);
  }

  private static ServiceSpec withoutClosed(
      Stack stack, DesiredStack wanted, ServiceSpec spec, Consumer<String> warn) {
    List<Service> others =
        stack.state().services().stream()
            .filter(other -> PublishedPorts.conflicts(spec.portsOrEmpty(), other).isPresent())
            .filter(other ->
                !stack.name().equals(other.spec().labelsOrEmpty().get(Labels.STACK))
                    || isLeftOver(wanted, other.name()))
            .toList();
    List<PortConfig> free = new ArrayList<>();
    for (PortConfig port : spec.portsOrEmpty()) {
      Optional<String> why =
          port.hostIp().isPresent() ? whyClosed(stack, port, others) : Optional.empty();
      if (why.isPresent()) {
        warn.accept(
            "port " + port.publishedPortOrZero() + " is not published, because " + why.get());
      } else {
        free.add(port);
      }
    }
    return spec.withEndpointSpec(spec.endpointSpec().map(endpoint -> endpoint.withPorts(free)));
  }

  private static boolean isLeftOver(DesiredStack wanted, String name) {
    return wanted.inactive().contains(name)
        || (!wanted.removes(name)
            && wanted.services().stream().noneMatch(spec -> spec.nameOrEmpty().equals(name)));
  }

  private static Optional<String> whyClosed(Stack stack, PortConfig port, List<Service> others) {
    if (stack.state().allocations().ingress().isEmpty()) {
      return Optional.of(
          "the swarm has no ingress network: run \"docker network create -d overlay --ingress ingress\"");
    }
    return others.stream()
        .filter(other -> PublishedPorts.conflicts(List.of(port), other).isPresent())
        .findFirst()
        .map(other ->
            "service %s has that number on all nodes: choose another under ports, or remove that service"
                .formatted(other.name()));
  }
}
