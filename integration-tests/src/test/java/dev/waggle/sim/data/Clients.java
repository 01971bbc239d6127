package dev.waggle.sim.data;

import dev.waggle.manager.adapter.images.BlobStore;
import dev.waggle.manager.adapter.images.LayerFiles;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.image.ImageCommands;
import dev.waggle.manager.core.commands.stack.StackCommand;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.sim.agent.SimLocalVolumes;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.TestImages;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Deploys as {@code waggle stack deploy} does: from a checkout on one of the machines, or from CI.
 */
final class Clients {
  private static final String ON_NODE = "/srv/shop";
  private static final String IN_CI = "/srv/ci/build";

  private final Simulation world;
  private final Operator operator;
  private final Fleet fleet;
  private final Set<Situation> reached;
  private long builds;

  Clients(Operator operator, Fleet fleet, Set<Situation> reached) {
    this.world = operator.world();
    this.operator = operator;
    this.fleet = fleet;
    this.reached = reached;
  }

  /** Returns whether the deploy was accepted. */
  boolean deploy(Project project, Project.Release release) {
    return prepare(project, release).getAsBoolean();
  }

  /** Builds the images and scans the nodes for data. The result submits the deploy. */
  BooleanSupplier prepare(Project project, Project.Release release) {
    boolean isOnNode = world.workDice().chance(0.5);
    String directory = isOnNode ? ON_NODE : IN_CI;
    String what = "deploys %s from %s: %s".formatted(project, directory, release);
    DeployRequest request =
        project
            .request(release, directory)
            .withUseData(Optional.of(resetData()))
            .withImages(Optional.of(build(project.built(release))))
            .withDirectories(Optional.of(isOnNode ? directories(project) : Map.of()));
    StackFiles files = StackFiles.load(new Stack(world.state(), project.name()), request);
    world.invariants().require(files.refusal().isEmpty(), () -> "a bad file: " + files.refusal());
    StackCommand command;
    try {
      command =
          files.command(
              files.desired(
                  world.registry(), fleet, new LayerFiles(new BlobStore(Path.of("no images")))));
    } catch (RejectedException refused) {
      world.trace().line("operator", what + ": " + refused.getMessage());
      return () -> false;
    }
    return () -> {
      if (operator.call(what, command).refusal().isPresent()) {
        return false;
      }
      reached.add(isOnNode ? Situation.DEPLOYED_FROM_NODE : Situation.DEPLOYED_FROM_CI);
      reached.add(project.buildsDb() ? Situation.BUILT_IMAGE : Situation.PULLED_IMAGE);
      return true;
    };
  }

  /** The operator has made the resets, and consents to their data. */
  private List<String> resetData() {
    return world.state().services().stream()
        .map(Service::spec)
        .filter(Stopped::isByReset)
        .flatMap(spec -> Stopped.resetData(spec).stream())
        .toList();
  }

  private Map<String, String> build(List<String> services) {
    Map<String, String> images = new TreeMap<>();
    for (String service : services) {
      ImageContent content = TestImages.content(++builds);
      String image = StoredImageName.of(service, content.config().digest()).toString();
      operator.achieve(
          "stores " + image,
          state -> state.images().contains(image),
          _ -> ImageCommands.add(service, content, fleet.manager().host().id()));
      images.put(service, image);
    }
    return images;
  }

  /** What the client finds in the checkout on its machine. */
  private Map<String, ClientDirectory> directories(Project project) {
    SimLocalVolumes disk = fleet.machines().get(1).disk();
    Map<String, ClientDirectory> found = new TreeMap<>();
    for (String relative : project.relativePaths()) {
      String path = ON_NODE + "/" + relative;
      if (disk.has(path)) {
        found.put(
            relative,
            ClientDirectory.UNREAD
                .withEmpty(!disk.hasData(path))
                .withIdentity(disk.inspect(path).identity()));
      }
    }
    return found;
  }
}
