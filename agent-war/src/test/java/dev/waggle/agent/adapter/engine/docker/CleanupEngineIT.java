package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.image.Answers;
import dev.waggle.agent.core.image.ImageNotes;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.image.ImageSweeper;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.testing.PrivateRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the sweeper on a real engine and registry. The fake leader has no service specs. */
class CleanupEngineIT {
  private static final int PORT = 5000;
  private static final String APP = "127.0.0.1:" + PORT + "/app";
  private static final String WITH_VOLUME = "with-volume";

  private final ImageSweeper sweeper = new ImageSweeper(ImageNotes.NONE, 0);
  private final Map<TaskId, LocalTask> tasks = new TreeMap<>();
  private LocalDockerd dockerd;
  private DockerEngine engine;
  private ImageStore store;
  private String credentials;
  private long now;

  private record Build(String id, String digest) {}

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(600)
  void only_what_was_pulled_and_is_held_by_nothing_goes(boolean containerd, @TempDir Path directory)
      throws Exception {
    Optional<String> missing = LocalDockerd.missing();
    assumeTrue(missing.isEmpty(), () -> "no Docker Engine can be started here: " + missing.get());
    assumeTrue(PrivateRegistry.isInstalled(), "docker-registry is not installed");
    dockerd = LocalDockerd.startWithStore(containerd, directory);
    try (PrivateRegistry registry =
            PrivateRegistry.start(directory.resolve("registry"), PORT, dockerd.intoItsNetwork());
        DockerEngine connected = new DockerEngine(dockerd.address(), dockerd.directory())) {
      engine = connected;
      store = engine.imageStore();
      credentials = registry.credentials(PrivateRegistry.PASSWORD);
      await()
          .untilAsserted(() ->
              sh(
                  "docker login -u %s -p %s %s"
                      .formatted(PrivateRegistry.USER, PrivateRegistry.PASSWORD, registry.name())));
      play();
    } finally {
      dockerd.close();
    }
  }

  private void play() throws Exception {
    Build tagged = published("tagged");
    ended(APP + ":tagged");
    Build pinned = published("pinned");
    ended(APP + ":pinned@" + pinned.digest());
    Build both = published("both");
    ended(APP + "@" + both.digest());
    ended(APP + ":both");
    Build former = published("latest");
    Build newer = published("newer");
    ended(APP);
    sh(
        "docker pull $APP:newer; docker tag $APP old; docker tag $APP:newer $APP; docker push $APP; docker tag old $APP; docker rmi old $APP:newer");
    created(APP, TaskState.READY);

    Build byHand = pushed("by-hand");
    ended(APP + ":by-hand");
    ended(APP + ":by-hand@" + byHand.digest());
    Build nameless = pushed("nameless");
    sh(
        "docker save -o saved "
            + nameless.id()
            + "; docker rmi $APP:nameless; docker load -i saved");
    ended(APP + ":nameless");
    Build retagged = published("retagged");
    ended(APP + "@" + retagged.digest());
    sh("docker tag " + retagged.id() + " $APP:mine");
    Build used = published("used");
    ended(APP + ":used");
    sh("docker create --name mine $APP:used none");
    Build withVolume = published(WITH_VOLUME);
    ended(APP + ":" + WITH_VOLUME);
    String volumes = sh("docker volume ls -q | sort");
    assertThat(images()).contains(tagged.id(), pinned.id(), both.id(), former.id());

    sweep();

    assertThat(images())
        .doesNotContain(tagged.id(), pinned.id(), both.id(), former.id())
        .contains(
            newer.id(), byHand.id(), nameless.id(), retagged.id(), used.id(), withVolume.id());
    sh("docker image inspect $APP $APP:by-hand $APP:mine $APP:used " + LocalDockerd.IMAGE);
    assertThat(sh("docker ps -aq").lines()).hasSize(8);
    assertThat(sh("docker volume ls -q | sort")).isNotEmpty().isEqualTo(volumes);

    sh("docker rm mine");
    ended(APP + ":pinned@" + pinned.digest());
    RemovedImages total = sweep();

    assertThat(images()).doesNotContain(used.id(), pinned.id());
    assertThat(total.count()).isEqualTo(6);
    assertThat(total.bytes()).isPositive();
  }

  private RemovedImages sweep() {
    now += 2 * ImageSweeper.QUERY_MILLIS;
    sweeper.next(tasks, now);
    RemovedImages total = RemovedImages.NONE;
    while (sweeper.question().isPresent()) {
      total = sweeper.question().get().removed();
      sweeper.onAnswer(Answers.all(sweeper.question().get(), Duration.ofMinutes(1)), Answers.WORK);
      for (var next = sweeper.next(tasks, now); next.isPresent(); next = sweeper.next(tasks, now)) {
        sweeper.onRemovalResult(next.get(), store.remove(next.get()), now);
      }
    }
    return total;
  }

  private void ended(String image) {
    created(image, TaskState.SHUTDOWN);
  }

  private void created(String image, TaskState state) {
    AssignedTask task =
        TestTasks.assigned(
                tasks.size() + 1, state, ContainerSpec.of(image).withCommand(List.of("none")))
            .withRegistryAuth(Optional.of(credentials));
    engine.pull(task);
    ContainerStatus container = new ContainerStatus(engine.create(task).id(), 0, 0);
    tasks.put(
        task.id(),
        new LocalTask(
            task,
            TaskStatus.of(TestTasks.THEN, state, "").withContainerStatus(Optional.of(container)),
            false));
    store.takePulls().forEach(pull -> sweeper.onPulled(pull, now));
  }

  /** Pushes a new image to the registry and removes the local copy. */
  private Build published(String tag) throws Exception {
    Build build = pushed(tag);
    sh("docker rmi $APP:" + tag);
    return build;
  }

  private Build pushed(String tag) throws Exception {
    return new Build(
        sh(
            "echo %1$s >file; tar -c file | docker import -c '%2$s /data' - $APP:%1$s"
                .formatted(tag, tag.equals(WITH_VOLUME) ? "VOLUME" : "WORKDIR")),
        sh("docker push $APP:" + tag + " | grep -o 'sha256:[0-9a-f]*'"));
  }

  private List<String> images() throws Exception {
    return sh("docker images -aq --no-trunc").lines().toList();
  }

  private String sh(String script) throws Exception {
    return dockerd.sh("APP=" + APP + "; " + script);
  }
}
