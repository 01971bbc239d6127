package dev.waggle.sim.check;

import static dev.waggle.sim.check.ReleaseFacts.image;

import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.sim.agent.Flaw;
import dev.waggle.sim.check.ReleaseFacts.Container;
import dev.waggle.sim.check.ReleaseFacts.Seen;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that automatic rollbacks and clean-up know the last release that worked. */
public final class RollbackChecks implements PolicyCheck {
  /** A release has worked beyond doubt when it has had all slots for this long. */
  private static final long PROVEN = 70_000;

  private final Simulation world;
  private final ReleaseFacts facts;

  /** By service: the image that last worked, then the good ones that were written after it. */
  private final Map<String, List<String>> targets = new HashMap<>();

  private final Map<String, List<SimHost>> holders = new HashMap<>();
  private final Map<String, Long> wholeSince = new HashMap<>();

  public RollbackChecks(Simulation world, ReleaseFacts facts) {
    this.world = world;
    this.facts = facts;
  }

  @Override
  public void applied(Step step) {
    for (Service service : step.put(Service.class)) {
      Service before = step.before().services().get(service.id()).orElse(service);
      String image = image(service.spec());
      List<String> good =
          targets.computeIfAbsent(service.name(), _ -> new ArrayList<>(List.of(image)));
      if (before.spec().taskTemplate().equals(service.spec().taskTemplate())) {
        continue;
      }
      wholeSince.remove(service.name());
      if (service
          .updateStatus()
          .filter(status -> status.message().contains("update rolled back"))
          .isPresent()) {
        world
            .invariants()
            .require(
                good.contains(image),
                () -> "a rollback leads to " + image + ", not to one of " + good);
        facts.count(Seen.ROLLED_BACK, true);
        facts.count(Seen.ROLLED_BACK_PAST_BAD_RELEASE, isBad(before.previousSpec()));
      } else if (Flaw.of(image).works() && !good.contains(image)) {
        good.add(image);
      }
    }
  }

  private static boolean isBad(Optional<ServiceSpec> spec) {
    return spec.filter(one -> !Flaw.of(image(one)).works()).isPresent();
  }

  @Override
  public void poll(SimManager leader) {
    for (Service service : leader.state().services()) {
      if (service.spec().isReplicated() && service.stack().isPresent()) {
        noteIfProven(service);
        requireImage(service);
      }
    }
  }

  private void noteIfProven(Service service) {
    String name = service.name();
    String image = image(service.spec());
    List<Container> running = facts.running(name);
    boolean isFirst = !holders.containsKey(name) && targets.get(name).size() == 1;
    if (running.size() < service.spec().replicas()
        || !running.stream().allMatch(one -> one.works() && one.image().equals(image))) {
      wholeSince.remove(name);
    } else if (isFirst
        || (world.now() - wholeSince.computeIfAbsent(name, _ -> world.now()) > PROVEN
            && running.stream().allMatch(one -> world.now() - one.since() > PROVEN))) {
      targets.put(name, new ArrayList<>(List.of(image)));
      holders.put(name, running.stream().map(Container::host).toList());
    }
  }

  private void requireImage(Service service) {
    List<String> good = targets.get(service.name());
    if (good.size() == 1) {
      for (SimHost host : holders.getOrDefault(service.name(), List.of())) {
        world
            .invariants()
            .require(
                host.engine().images().present().containsAll(good),
                () -> "clean-up removes the last image that worked: " + good + " on " + host);
        facts.count(
            Seen.DISPLACED_IMAGE_SPARED,
            isBad(Optional.of(service.spec()))
                && isBad(service.previousSpec())
                && facts.running(service.name()).stream()
                    .noneMatch(one -> one.host() == host && one.works()));
      }
    }
  }
}
