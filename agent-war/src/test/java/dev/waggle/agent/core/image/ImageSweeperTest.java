package dev.waggle.agent.core.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.image.ImageStore.Result;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ImageQuestion;
import dev.waggle.protocol.ManagerMessage.UnusedImages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ImageSweeperTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final Map<TaskId, LocalTask> tasks = new TreeMap<>();
  private ImageSweeper sweeper = new ImageSweeper(ImageNotes.NONE, 0);
  private long now;

  private void pull(String id, String name, boolean fresh) {
    String key = ImageReference.key(name);
    sweeper.onPulled(new ImageStore.PullResult(id, key, List.of(key), 100, fresh), now++);
  }

  private void pull(String... ids) {
    Stream.of(ids).forEach(id -> pull(id, "app:" + id, true));
  }

  private void task(String image, TaskState state) {
    AssignedTask task = TestTasks.assigned(1, TaskState.RUNNING, ContainerSpec.of(image));
    tasks.put(task.id(), new LocalTask(task, TaskStatus.of(TestTasks.THEN, state, ""), false));
  }

  /** Advances time while the leader keeps every image. Returns the ids in the pending query. */
  private List<String> pass(int minutes) {
    for (int i = 0; i < minutes; i++) {
      sweeper.question().ifPresent(open -> answer(Answers.FENCE, open.number(), Optional.of(HOUR)));
      now += 60_000;
      assertThat(sweeper.next(tasks, now)).isEmpty();
    }
    return sweeper.question().map(open -> Answers.all(open, HOUR).ids()).orElse(List.of());
  }

  private void answer(Fence fence, long number, Optional<Duration> after, String... ids) {
    sweeper.onAnswer(new UnusedImages(fence, number, after, List.of(ids)), Answers.WORK);
  }

  private void release() {
    sweeper.onAnswer(Answers.all(sweeper.question().orElseThrow(), HOUR), Answers.WORK);
  }

  private Optional<String> next(Result result) {
    Optional<ImageStore.Removal> next = sweeper.next(tasks, now);
    next.ifPresent(removal -> sweeper.onRemovalResult(removal, result, now));
    return next.map(ImageStore.Removal::id);
  }

  @Test
  void pulled_images_go_after_their_time_and_the_sweep_is_reported_at_once() {
    pull("b", "a");
    pull("loaded", "busybox", false);
    assertThat(pass(59)).isEmpty();
    assertThat(pass(1)).containsExactly("b", "a");
    release();
    assertThat(next(Result.REMOVED)).contains("b");
    assertThat(next(Result.REMOVED)).contains("a");
    assertThat(next(Result.REMOVED)).isEmpty();
    assertThat(sweeper.question().orElseThrow().removed()).isEqualTo(new RemovedImages(2, 200));
  }

  @Test
  void a_listed_image_is_noted_and_listing_it_again_is_no_use() {
    var found = new ImageStore.PullResult("a", "stored", List.of("stored"), 100, true);
    sweeper.onListed(found, now);
    pass(59);
    sweeper.onListed(found, now);
    assertThat(pass(1)).containsExactly("a");
  }

  @Test
  void nothing_goes_by_a_former_leader_or_question_or_once_cleanup_is_off() {
    pull("a");
    pass(60);
    long number = sweeper.question().orElseThrow().number();
    answer(TestTasks.fence(1, 8), number, Optional.of(HOUR), "a");
    answer(Answers.FENCE, number - 1, Optional.of(HOUR), "a");
    answer(Answers.FENCE, number, Optional.empty(), "a");
    assertThat(next(Result.REMOVED)).isEmpty();
  }

  @Test
  void an_answer_expires() {
    pull("a");
    pass(60);
    release();
    now += ImageSweeper.QUERY_MILLIS;
    assertThat(next(Result.REMOVED)).isEmpty();
  }

  @Test
  void a_sweep_ends_when_the_node_leaves() {
    pull("a");
    pass(60);
    release();
    sweeper.onSwarmLeft();
    assertThat(next(Result.REMOVED)).isEmpty();
  }

  @Test
  void an_older_leader_that_never_answers_is_sent_no_names() {
    pull("a");
    pass(60);
    now += ImageSweeper.QUERY_MILLIS;
    assertThat(next(Result.REMOVED)).isEmpty();
    assertThat(pass(0)).isEmpty();
  }

  @Test
  void a_task_that_arrives_during_a_sweep_keeps_its_image() {
    pull("a", "b");
    pass(60);
    release();
    assertThat(next(Result.REMOVED)).contains("a");
    task("docker.io/library/app:b", TaskState.ASSIGNED);
    assertThat(next(Result.REMOVED)).isEmpty();
  }

  @Test
  void an_image_whose_tag_has_moved_is_used_until_its_task_ends() {
    pull("old", "app", true);
    task("app", TaskState.RUNNING);
    pass(1);
    pull("new", "app", true);
    assertThat(pass(100)).isEmpty();
    task("app", TaskState.SHUTDOWN);
    assertThat(pass(59)).isEmpty();
    assertThat(pass(2)).contains("old");
    assertThat(sweeper.question().orElseThrow().images())
        .filteredOn(image -> image.keys().contains(ImageReference.key("app")))
        .extracting(ImageQuestion.Image::id)
        .containsExactly("new");
  }

  @Test
  void a_failure_is_tried_again_soon_and_a_held_image_after_the_whole_time() {
    pull("failed", "held", "absent");
    pass(60);
    release();
    next(Result.FAILED);
    next(Result.IN_USE);
    next(Result.ABSENT);
    assertThat(pass(1)).containsExactly("failed");
    assertThat(pass(59)).containsExactlyInAnyOrder("failed", "held");
  }

  @Test
  void a_full_disk_shortens_the_time_from_85_until_80_percent() {
    pull("c", "b", "a");
    sweeper.setDiskUsage(84);
    assertThat(sweeper.warning()).isEmpty();
    sweeper.setDiskUsage(85);
    assertThat(sweeper.warning()).isPresent();
    assertThat(pass(9)).isEmpty();
    pass(1);
    release();
    assertThat(next(Result.REMOVED)).contains("c");
    sweeper.setDiskUsage(81);
    assertThat(next(Result.REMOVED)).contains("b");
    sweeper.setDiskUsage(80);
    assertThat(next(Result.REMOVED)).isEmpty();
    assertThat(sweeper.warning()).isEmpty();
  }

  @Test
  void a_shortage_takes_the_images_and_then_the_build_cache_if_the_leader_agrees() {
    pull("a");
    pass(10);
    assertThat(sweeper.prunesBuildCache(false, now)).isFalse();
    assertThat(sweeper.prunesBuildCache(true, now)).isFalse();
    sweeper.next(tasks, now);
    answer(Answers.FENCE, sweeper.question().orElseThrow().number(), Optional.empty());
    assertThat(sweeper.prunesBuildCache(true, now)).as("the label forbids it").isFalse();

    now += 60_000;
    sweeper.next(tasks, now);
    release();
    sweeper.next(tasks, now);
    assertThat(sweeper.prunesBuildCache(true, now)).as("the image goes first").isFalse();
    release();
    assertThat(next(Result.REMOVED)).contains("a");
    assertThat(sweeper.prunesBuildCache(true, now)).isTrue();
    assertThat(sweeper.prunesBuildCache(true, now + 59_000)).isFalse();
  }

  @Test
  void a_node_that_has_pulled_nothing_neither_asks_nor_warns() {
    sweeper.setDiskUsage(90);
    pass(60);
    assertThat(sweeper.question()).isEmpty();
    assertThat(sweeper.warning()).isEmpty();
  }

  @Test
  void images_take_turns_and_their_number_is_limited() {
    IntStream.rangeClosed(0, PulledImages.MAX).forEach(i -> pull("i" + i));
    assertThat(pass(60)).hasSize(50).startsWith("i1");
    assertThat(pass(1)).hasSize(50).startsWith("i51");
  }

  @Test
  void idle_time_outlasts_a_restart_and_a_new_use_is_saved_at_once() {
    pull("a", "b");
    pass(50);
    assertThat(sweeper.takeUnsaved(now)).isPresent();
    assertThat(sweeper.takeUnsaved(now)).isEmpty();
    task("app:b", TaskState.ASSIGNED);
    pass(1);
    tasks.clear();
    ImageNotes saved = sweeper.takeUnsaved(now).orElseThrow();
    now = -5_000_000;
    sweeper = new ImageSweeper(saved, now);
    assertThat(pass(8)).isEmpty();
    assertThat(pass(1)).containsExactly("a");
  }
}
