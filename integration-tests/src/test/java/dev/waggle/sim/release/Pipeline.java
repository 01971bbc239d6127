package dev.waggle.sim.release;

import static dev.waggle.sim.check.ReleaseFacts.image;

import dev.waggle.manager.adapter.images.BlobStore;
import dev.waggle.manager.adapter.images.LayerFiles;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.RegistryPrefix;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.sim.agent.Flaw;
import dev.waggle.sim.agent.SimRegistry;
import dev.waggle.sim.check.PolicyCheck;
import dev.waggle.sim.check.ReleaseFacts;
import dev.waggle.sim.check.ReleaseFacts.Container;
import dev.waggle.sim.check.ReleaseFacts.Seen;
import dev.waggle.sim.check.Step;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Simulation;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** A CI job that deploys the shop. Checks that a green job has deployed what it has built. */
final class Pipeline implements PolicyCheck {
  private final Simulation world;
  private final Operator operator;
  private final ReleaseFacts facts;

  /** The digest of the proxy's tag at each deploy that asked the registry, by its message. */
  private final Map<String, String> digests = new HashMap<>();

  Pipeline(Operator operator, ReleaseFacts facts) {
    this.world = operator.world();
    this.operator = operator;
    this.facts = facts;
  }

  /**
   * @param sendsLogin as with {@code --with-registry-auth}
   */
  void deploy(DeployRequest files, boolean sendsLogin) {
    String message = "deploy at " + world.now();
    String digest = world.registry().push();
    if (files.resolveImage().isEmpty()) {
      digests.put(message, digest);
    }
    DeployRequest request =
        files
            .withMessage(message)
            .withRegistryAuth(
                Optional.of(
                        Map.of(
                            RegistryPrefix.hostOf(SimRegistry.PRIVATE), world.registry().login()))
                    .filter(_ -> sendsLogin));
    try {
      operator.attempt(
          message,
          state -> {
            StackFiles sent = StackFiles.load(new Stack(state, Shop.NAME), request);
            return sent.command(
                sent.desired(
                    world.registry(),
                    (_, _) -> Inventory.NONE,
                    new LayerFiles(new BlobStore(Path.of("no images")))));
          });
    } catch (RejectedException refused) {
      String why = refused.getMessage();
      world.trace().line("operator", why);
      boolean hasBadImage =
          files.variables().values().stream()
              .map(Flaw::of)
              .anyMatch(flaw -> flaw == Flaw.MISSING || flaw == Flaw.DENIED);
      world
          .invariants()
          .require(
              (hasBadImage || !sendsLogin)
                  && (why.contains("unauthorized") || why.contains("manifest unknown")),
              "a deploy is refused: " + why);
      facts.count(Seen.DEPLOY_REFUSED, true);
    }
  }

  @Override
  public void applied(Step step) {
    for (StackRevision revision : step.after().revisionsOf(Shop.NAME)) {
      String digest = digests.getOrDefault(revision.summary().message(), "");
      world
          .invariants()
          .require(
              revision.content().services().stream().anyMatch(spec -> image(spec).endsWith(digest)),
              "a deploy is accepted with an outdated digest");
    }
    step.after().revisionsOf(Shop.NAME).stream()
        .limit(1)
        .filter(newest ->
            newest.hasConverged()
                && !step.before().revisionsOf(Shop.NAME).getFirst().hasConverged())
        .forEach(newest -> isGreen(new Stack(step.after(), Shop.NAME), newest));
  }

  private void isGreen(Stack stack, StackRevision revision) {
    facts.count(Seen.GREEN, true);
    for (ServiceSpec spec : revision.content().services()) {
      if (Shop.SERVERS.contains(spec.nameOrEmpty()) && !warnsOfChangeByHand(stack, spec)) {
        requireRunning(spec.nameOrEmpty(), image(spec));
      }
    }
    requireRunning(Shop.PROXY, digests.getOrDefault(revision.summary().message(), ""));
  }

  /** A service that the deploy has left alone may get another image meanwhile, with a warning. */
  private static boolean warnsOfChangeByHand(Stack stack, ServiceSpec spec) {
    String name = spec.nameOrEmpty();
    Predicate<ServiceSpec> hasImage = other -> image(other).equals(image(spec));
    return stack.revisions().stream()
            .limit(2)
            .allMatch(one -> one.specOf(name).filter(hasImage).isPresent())
        && stack.service(name).map(Service::spec).filter(hasImage).isEmpty()
        && StackReport.status(stack).warnings().stream()
            .anyMatch(note -> note.text().startsWith(name + " "));
  }

  private void requireRunning(String service, String image) {
    for (Container one : facts.running(service)) {
      // An update of a global service skips a paused node.
      boolean skipped =
          service.equals(Shop.PROXY)
              && Operator.node(world.state(), one.host()).spec().availabilityOrDefault()
                  == Availability.PAUSE;
      world
          .invariants()
          .require(
              skipped || (one.works() && one.image().endsWith(image)),
              () -> "a deploy is green beside " + one + ", wanted: " + image);
    }
  }
}
