package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.transport.DockerHttpClient;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.pull.SharedPulls;
import dev.waggle.agent.adapter.engine.docker.pull.WantedImage;
import dev.waggle.agent.adapter.managerlink.ImageDownloads;
import dev.waggle.agent.adapter.managerlink.ImageManagers;
import dev.waggle.agent.adapter.managerlink.ImageManagers.Fault;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.PullOrder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pulls stored images from fake managers into a real engine. */
class StoredImagesEngineIT {
  private final ImageManagers managers = new ImageManagers();
  private final ImageDownloads downloads = managers.client(Duration.ofMinutes(1));
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Process> forwarders = new CopyOnWriteArrayList<>();
  private final List<DockerEngine> agents = new ArrayList<>();
  private LocalDockerd dockerd;
  private DockerEngine engine;
  private ImageStore store;
  private int tasks;

  StoredImagesEngineIT() throws IOException {}

  @AfterEach
  void close() throws Exception {
    threads.shutdownNow();
    forwarders.forEach(Process::destroy);
    managers.close();
    for (DockerEngine agent : agents) {
      agent.close();
    }
    if (dockerd != null) {
      dockerd.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(300)
  void stored_images_arrive(boolean containerd, @TempDir Path directory) throws Exception {
    Optional<String> missing = LocalDockerd.missing();
    assumeTrue(missing.isEmpty(), () -> "no Docker Engine can be started here: " + missing.get());
    dockerd = LocalDockerd.startWithStore(containerd, directory);
    engine = agent(Forwarded::new);
    store = engine.imageStore();

    aDamagedLayerComesFromAnotherManager();
    onlyTheChangedLayerTravels();
    aPruneBeforeTheCreateIsNoFailure();
    tasksAndAgentsWaitForAHolder();
    aLostImageFailsOnlyWhereItIsMissing();
    whatACrashLeavesIsFoundAndHealed();
    anEngineWithAnotherLoopbackFailsTheTask();
    cleanUpRemovesThemAll();
  }

  private void aDamagedLayerComesFromAnotherManager() throws Exception {
    managers.answer(Fault.DAMAGED, Fault.NONE);
    pull(managers.add("base"));
    assertThat(managers.layerRequests).containsExactly("0 whole", "1 whole");
  }

  private void onlyTheChangedLayerTravels() throws Exception {
    StoredImageName image = managers.add("base", "changed");
    managers.answer(Fault.NONE, Fault.CUT);
    store.pullAhead(
        new PullOrder(
            "1",
            task(image).task().serviceId().orElseThrow(),
            1,
            image.toString(),
            List.of(),
            List.of("/etc")),
        _ -> {});
    assertThat(managers.layerRequests).containsExactly("1 whole", "0 rest");
    PullOrder withTypo =
        new PullOrder(
            "2",
            task(image).task().serviceId().orElseThrow(),
            1,
            image.toString(),
            List.of(),
            List.of("/etc/typo"));
    assertThatThrownBy(() -> store.pullAhead(withTypo, _ -> {}))
        .hasMessageContaining("binds /etc/typo");

    managers.answer(Fault.UNKNOWN, Fault.UNKNOWN);
    dockerd.sh("docker image prune -f");
    pull(image);
  }

  private void aPruneBeforeTheCreateIsNoFailure() throws Exception {
    managers.answer(Fault.NONE, Fault.NONE);
    AssignedTask task = task(managers.add("pruned"));
    engine.pull(task);
    dockerd.sh("docker system prune -af");

    assertThatThrownBy(() -> engine.create(task)).isInstanceOf(EngineFailure.Unclear.class);
    engine.pull(task);
    engine.create(task);
  }

  private void tasksAndAgentsWaitForAHolder() throws Exception {
    StoredImageName image = managers.add("shared", "by all");
    managers.answer(Fault.UNKNOWN, Fault.NO_COPY);
    BlockingQueue<Progress> reports = new LinkedBlockingQueue<>();
    List<Future<?>> creates = new ArrayList<>();
    for (DockerEngine agent :
        List.of(engine, engine, agent(Forwarded::new), agent(Forwarded::new))) {
      AssignedTask task = task(image);
      creates.add(
          threads.submit(() -> {
            agent.pull(task, reports::add);
            return agent.create(task);
          }));
    }

    assertThat(await().until(() -> reports.take().trouble(), Optional::isPresent).orElseThrow())
        .startsWith("waiting for a manager");
    managers.answer(Fault.UNKNOWN, Fault.NONE);
    for (Future<?> create : creates) {
      create.get();
    }
    assertThat(names()).noneMatch(ImageRelay::isRelayed);
  }

  private void aLostImageFailsOnlyWhereItIsMissing() throws Exception {
    managers.answer(Fault.LOST, Fault.LOST);
    pull(managers.add("pruned"));
    assertThatThrownBy(() -> pull(managers.add("lost")))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageContainingAll("No such image", "is lost");
    managers.answer(Fault.NONE, Fault.NONE);
  }

  private void whatACrashLeavesIsFoundAndHealed() throws Exception {
    StoredImageName untagged = managers.add("untagged");
    StoredImageName tagged = managers.add("tagged");
    String left = pullWithoutTag(untagged);
    dockerd.sh("docker tag " + pullWithoutTag(tagged) + " " + tagged);
    assertThat(names()).contains(left);

    pull(untagged);
    pull(tagged);

    assertThat(names()).noneMatch(ImageRelay::isRelayed);
    pullWithoutTag(managers.add("never wanted again"));
  }

  private void anEngineWithAnotherLoopbackFailsTheTask() throws Exception {
    DockerEngine agent = agent(downloads);
    AssignedTask task = task(managers.add("unreachable"));
    agent.pull(task);
    assertThatThrownBy(() -> agent.create(task))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageContaining("rootless");
  }

  private void cleanUpRemovesThemAll() throws Exception {
    StoredImageName built = managers.add("built");
    dockerd.sh("docker container prune -f; docker import image.tar mine; docker tag mine " + built);
    pull(built);
    assertThat(store.takePulls())
        .last()
        .matches(pull -> pull.isNew() && pull.added().contains(built.toString()));

    removeStored();
    assertThat(dockerd.sh("docker images --format {{.Repository}}").lines())
        .containsExactlyInAnyOrder("mine", "waggle.invalid/shop/web");
    dockerd.sh("docker rmi mine");
    removeStored();
    assertThat(dockerd.sh("docker images -aq")).isEmpty();
  }

  private void removeStored() throws Exception {
    Set<String> ended = Set.copyOf(dockerd.sh("docker ps -aq --no-trunc").lines().toList());
    store
        .listStored()
        .forEach(image -> store.remove(new ImageStore.Removal(image.id(), image.added(), ended)));
  }

  private List<String> names() {
    return store.listStored().stream().flatMap(image -> image.added().stream()).toList();
  }

  private void pull(StoredImageName image) {
    AssignedTask task = task(image);
    engine.pull(task);
    engine.create(task);
  }

  private String pullWithoutTag(StoredImageName image) throws Exception {
    try (ImageRelay relay = new Forwarded(image);
        DockerHttpClient http =
            EngineClients.of(dockerd.address(), dockerd.directory()).connection(Optional.empty());
        SharedPulls pulls = new SharedPulls(http, SharedPulls.TICK)) {
      WantedImage wanted = new WantedImage(relay.awaitName(), Optional.of(relay.registryAuth()));
      assertThat(pulls.await(wanted, () -> false, _ -> {})).isEmpty();
      return wanted.name();
    }
  }

  private AssignedTask task(StoredImageName image) {
    return TestTasks.assigned(
        ++tasks, TaskState.READY, ContainerSpec.of(image.toString()).withCommand(List.of("none")));
  }

  private DockerEngine agent(ImageRelay.Opener relays) {
    DockerEngine agent = new DockerEngine(dockerd.address(), dockerd.directory());
    agent.pullStoredImagesFrom(relays);
    agents.add(agent);
    return agent;
  }

  /** A relay whose port is also open in the network namespace of the test's engine. */
  private final class Forwarded implements ImageRelay {
    private final ImageRelay relay;

    Forwarded(StoredImageName image) {
      relay = downloads.open(image);
    }

    @Override
    public String awaitName() throws InterruptedException {
      String name = relay.awaitName();
      int port = URI.create("//" + name).getPort();
      String command =
          "exec %s busybox nc -ll -p %s -e $(command -v nsenter) --net --target %s busybox nc 127.0.0.1 %2$s"
              .formatted(
                  String.join(" ", dockerd.intoItsNetwork()), port, ProcessHandle.current().pid());
      try {
        forwarders.add(new ProcessBuilder("sh", "-c", command).start());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      await().until(() -> dockerd.sh("ss -ltn").contains(":" + port));
      return name;
    }

    @Override
    public String registryAuth() {
      return relay.registryAuth();
    }

    @Override
    public Optional<String> trouble() {
      return relay.trouble();
    }

    @Override
    public void close() {
      relay.close();
    }
  }
}
