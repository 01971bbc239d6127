package dev.waggle.manager.app.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.update.ImagePulls;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountBuilder;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The real driver, commands and deciders, with disks that copy at once. Data begins on n1. */
final class MoveWorld implements MoveDriver.Swarm, DataTransport, Proposals {
  final PolicyWorld world = new PolicyWorld();
  final Disks disks = new Disks();
  final List<String> steps = new ArrayList<>();
  final List<String> copied = new ArrayList<>();
  final List<String> marked = new ArrayList<>();
  int staged;
  boolean hasLeader = true;

  /** While it is set, only the driver's time passes. */
  boolean isStuck;

  long stuckMinutes;
  private final Map<String, Runnable> hooks = new HashMap<>();

  final Set<String> missingImages = new HashSet<>();
  PullReport.State pullState = PullReport.State.PRESENT;
  private final ImagePulls pulls = new ImagePulls(_ -> true, _ -> true);

  MoveWorld() {}

  /** From now on images are pulled ahead. The nodes report at each {@link #pause}. */
  void pullAhead() {
    world.pullAhead(pulls);
  }

  Map<NodeId, List<PullOrder>> orders() {
    return pulls.orders(state(), _ -> List.of());
  }

  private PullReport report(PullOrder order) {
    return missingImages.contains(order.image()) || order.binds().contains("/typo")
        ? new PullReport(order.id(), PullReport.State.MISSING, "No such image")
        : new PullReport(order.id(), pullState, "1 of 2 layers");
  }

  static ServiceFixture using(ServiceFixture service, String... sources) {
    List<Mount> mounts =
        Stream.of(sources)
            .map(source ->
                MountBuilder.builder()
                    .type(Optional.of(source.startsWith("/") ? "bind" : "volume"))
                    .source(Optional.of(source))
                    .target(Optional.of("/mnt/" + source))
                    .extra(Extra.NONE)
                    .build())
            .toList();
    return service.task(
        task -> task.withContainerSpec(task.containerOrEmpty().withMounts(Optional.of(mounts))));
  }

  void run(ServiceSpec... specs) {
    Stream.of(specs)
        .flatMap(spec -> DataClaims.mounted(spec).stream())
        .forEach(data -> disks.fill(data.source(), "n1"));
    world.deploy(specs);
    disks.settle(world);
  }

  /** Runs the action once, at a change, its answer, or a line of progress. */
  void at(String step, Runnable action) {
    hooks.put(step, action);
  }

  private void reach(String step) {
    steps.add(step);
    Optional.ofNullable(hooks.remove(step)).ifPresent(Runnable::run);
  }

  VolumeMovePlan plan(String name, String node) {
    return drive(name, node, true);
  }

  VolumeMovePlan move(String name, String node) {
    pullAhead();
    VolumeMovePlan result = drive(name, node, false);
    pause();
    run();
    return result;
  }

  private VolumeMovePlan drive(String name, String node, boolean planOnly) {
    try {
      return new MoveDriver(this, disks, this, (_, status, _, _) -> reach(status))
          .run(name, node, planOnly);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Runs the first quoted command of the message that adds labels. */
  void obey(String message) {
    Matcher command =
        Pattern.compile("\"docker (node|service) update (--label-add [^\"]+) (\\S+)\"")
            .matcher(message);
    assertThat(command.find()).as(message).isTrue();
    String name = command.group(3);
    boolean isNode = command.group(1).equals("node");
    Map<String, String> labels =
        new HashMap<>(
            isNode
                ? world.node(name).spec().labelsOrEmpty()
                : world.stored(name).spec().labelsOrEmpty());
    Pattern.compile("(\\S+)=(\\S+)")
        .matcher(command.group(2))
        .results()
        .forEach(label -> labels.put(label.group(1), label.group(2)));
    if (isNode) {
      world.label(name, labels);
    } else {
      world.deploy(world.stored(name).spec().withLabels(labels));
    }
    run();
  }

  List<String> pinsOf(String node) {
    return Labels.pins(world.node(node).spec());
  }

  @Override
  public MoveChange.Committed submit(MoveChange change) {
    String kind = change.getClass().getSimpleName();
    reach(kind);
    if (!hasLeader) {
      throw new RejectedException(LeaderErrors.NO_LEADER);
    }
    byte[] sent = EngineJson.api().toJsonBytes(new MoveChange.RequestBody(change, ""));
    MoveChange.Committed answer =
        EngineJson.api().fromJson(sent, MoveChange.RequestBody.class).commit(this);
    reach(kind + " answered");
    return EngineJson.api()
        .fromJson(EngineJson.api().toJsonBytes(answer), MoveChange.Committed.class);
  }

  @Override
  public <R> R submit(Command<R> command) {
    List<R> results = new ArrayList<>();
    world.change(draft -> results.add(command.decide(draft, world.now()).orThrow()));
    return results.getFirst();
  }

  @Override
  public ClusterState read() {
    return state();
  }

  @Override
  public ClusterState stale() {
    return state();
  }

  @Override
  public ClusterState state() {
    return world.state();
  }

  @Override
  public long nowMillis() {
    return world.now().clusterMillis() + stuckMinutes * 60_000;
  }

  @Override
  public void pause() {
    assertThat(nowMillis()).as("an endless wait").isLessThan(3_600_000);
    orders()
        .forEach((node, all) ->
            pulls.onReports(
                node, all.stream().map(this::report).toList(), world.now().clusterMillis()));
    if (isStuck) {
      stuckMinutes++;
    } else {
      world.pass(1);
    }
  }

  @Override
  public Estimate measure(
      Node from, Node to, List<LocalData> items, DataTransport.Progress progress) {
    progress.report(Phase.MEASURE, 0);
    return new Estimate(
        1,
        List.of(),
        items.stream()
            .map(LocalData::source)
            .filter(source -> !disks.of(from.hostname()).containsKey(source))
            .toList());
  }

  /** Takes longer than a lease, and than a task waits for its dependencies. */
  @Override
  public StagedCopy copy(
      Node from, Node to, List<LocalData> items, DataTransport.Progress progress) {
    assertThat(state().tasksOn(from.id()))
        .noneMatch(task ->
            task.state() == TaskState.RUNNING
                && items.stream().anyMatch(new TaskData(state(), task)::mounts));
    for (int second = 0; second < 70; second++) {
      progress.report(Phase.COPY, 1);
      pause();
    }
    progress.report(Phase.COMPARE, 1);
    staged++;
    reach("Staged");
    return new StagedCopy() {
      @Override
      public List<String> install(DataTransport.Progress installing) {
        installing.report(Phase.INSTALL, 1);
        for (LocalData data : items) {
          disks.fill(data.source(), to.hostname());
          disks.marksOf(to.hostname()).remove(data.key());
          copied.add(data.source());
        }
        return List.of();
      }

      @Override
      public void close() {
        staged--;
      }
    };
  }

  @Override
  public void markOld(Node from, Node to, List<LocalData> items) {
    assertThat(pinsOf(from.hostname()))
        .noneMatch(key -> items.stream().anyMatch(data -> data.key().equals(key)));
    items.forEach(data -> disks.marksOf(from.hostname()).add(data.key()));
    items.forEach(data -> marked.add(data.source() + " on " + from.hostname()));
  }
}
