package dev.waggle.model.task;

import java.util.Arrays;
import java.util.Optional;

/** A task's observed or desired state. It only moves forward. The numbers are Docker's. */
public enum TaskState {
  NEW(0, "new"),
  PENDING(64, "pending"),
  ASSIGNED(192, "assigned"),
  ACCEPTED(256, "accepted"),
  PREPARING(320, "preparing"),
  READY(384, "ready"),
  STARTING(448, "starting"),
  RUNNING(512, "running"),
  COMPLETE(576, "complete"),
  SHUTDOWN(640, "shutdown"),
  FAILED(704, "failed"),
  REJECTED(768, "rejected"),
  /** Only desired: stop, then delete the task. */
  REMOVE(800, "remove"),
  ORPHANED(832, "orphaned");

  private final int number;
  private final String apiName;

  TaskState(int number, String apiName) {
    this.number = number;
    this.apiName = apiName;
  }

  public int number() {
    return number;
  }

  public String apiName() {
    return apiName;
  }

  /** Whether an observed state is final: the task has ended or is orphaned. */
  public boolean isTerminal() {
    return isAfter(RUNNING);
  }

  public boolean isAfter(TaskState other) {
    return number > other.number;
  }

  public boolean isBefore(TaskState other) {
    return number < other.number;
  }

  public static Optional<TaskState> fromApi(String word) {
    return Arrays.stream(values()).filter(s -> s.apiName.equals(word)).findFirst();
  }
}
