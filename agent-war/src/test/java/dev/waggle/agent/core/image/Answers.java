package dev.waggle.agent.core.image;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ImageQuestion;
import dev.waggle.protocol.ManagerMessage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The answers of a leader that reports every image as unused. */
public final class Answers {
  public static final Fence FENCE = TestTasks.fence(1, 9);
  public static final AssignedWork WORK =
      new AssignedWork(
          Optional.of(FENCE), OptionalLong.of(1), true, new TreeMap<>(), Map.of(), Map.of());

  private Answers() {}

  public static ManagerMessage.UnusedImages all(ImageQuestion question, Duration after) {
    return new ManagerMessage.UnusedImages(
        FENCE,
        question.number(),
        Optional.of(after),
        question.images().stream().map(ImageQuestion.Image::id).toList());
  }
}
