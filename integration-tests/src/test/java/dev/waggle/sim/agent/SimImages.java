package dev.waggle.sim.agent;

import dev.waggle.agent.core.image.ImageNotes;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.image.ImageSweeper;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.ImageQuestion;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A host's images of {@link #REGISTRY}, the driver of its agent's sweeper, and the invariants of
 * clean-up. An image's name is its id. A run without such images has no event of this class.
 */
public final class SimImages {
  public static final String REGISTRY = "registry.test/";
  public static final long REMOVAL_TAKES = 15_000;

  private final Simulation world;
  private final SimHost host;
  private final Set<String> present = new TreeSet<>();
  private final Set<String> loaded = new TreeSet<>();

  /** The images that a leader has reported unused since their last pull. */
  private final Set<String> released = new TreeSet<>();

  private ImageNotes saved = ImageNotes.NONE;
  private ImageSweeper sweeper = new ImageSweeper(saved, 0);
  private NodeTasks tasks = new NodeTasks(Optional.empty(), List.of());

  private Optional<String> removing = Optional.empty();
  private boolean ticks;
  private long removed;

  SimImages(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
  }

  public Set<String> present() {
    return present;
  }

  public long removed() {
    return removed;
  }

  public void load(String image) {
    present.add(image);
    loaded.add(image);
  }

  /** Records a leader's answer, and checks that no service in its state uses those images. */
  public void sent(ManagerMessage.UnusedImages answer, ClusterState state) {
    for (Service service : state.services().stream().toList()) {
      for (ServiceSpec spec :
          Stream.concat(Stream.of(service.spec()), service.rollbackSpecs()).toList()) {
        String image = spec.taskTemplateOrEmpty().containerOrEmpty().image().orElse("");
        require(!answer.ids().contains(image), image, "a spec names");
      }
    }
    released.addAll(answer.ids());
  }

  void processStarted(NodeTasks own) {
    tasks = own;
    sweeper = new ImageSweeper(saved, host.millis());
    ticks = false;
    removing = Optional.empty();

    if (!saved.equals(ImageNotes.NONE)) {
      tick();
    }
  }

  void pull(String image) {
    if (image.startsWith(REGISTRY)) {
      released.remove(image);
      sweeper.onPulled(
          new ImageStore.PullResult(
              image, image, List.of(ImageReference.key(image)), 1, present.add(image)),
          host.millis());
      if (!ticks) {
        tick();
      }
      step();
    }
  }

  Optional<ImageQuestion> question() {
    return sweeper.question();
  }

  void answered(ManagerMessage.UnusedImages answer) {
    List<String> ids = world.has(Bug.KEPT_IMAGES_SWEPT) ? List.copyOf(present) : answer.ids();
    sweeper.onAnswer(
        new ManagerMessage.UnusedImages(answer.fence(), answer.number(), answer.after(), ids),
        tasks.work());
    step();
  }

  private void tick() {
    ticks = true;
    host.later(
        1_000,
        () -> {
          step();
          tick();
        });
  }

  private void step() {
    sweeper.next(tasks.tasks(), host.millis()).ifPresent(this::remove);
    sweeper.takeUnsaved(host.millis()).ifPresent(notes -> saved = notes);
  }

  private void remove(ImageStore.Removal removal) {
    String image = removal.id();
    world.trace().line(host.name(), "removes " + image);
    require(!loaded.contains(image), image, "was loaded by hand");
    require(
        tasks.tasks().values().stream()
            .noneMatch(task -> !task.state().isTerminal() && SimEngine.imageOf(task).equals(image)),
        image,
        "a live task names");
    require(released.remove(image), image, "no leader has released");
    removing = Optional.of(image);
    host.later(
        world.engineDice().between(20, REMOVAL_TAKES),
        () -> {
          boolean goes = host.engine().answers() && present.remove(image);
          removed += goes ? 1 : 0;
          sweeper.onRemovalResult(
              removal, goes ? ImageStore.Result.REMOVED : ImageStore.Result.FAILED, host.millis());
          removing = Optional.empty();
          step();
        });
  }

  /** Returns whether the image is being removed. A pull must wait, as on a real node. */
  boolean isRemoving(String image) {
    return removing.equals(Optional.of(image));
  }

  private void require(boolean holds, String image, String which) {
    world.invariants().require(holds, () -> host + " is to remove " + image + ", which " + which);
  }
}
