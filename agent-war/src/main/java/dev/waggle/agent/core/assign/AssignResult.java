package dev.waggle.agent.core.assign;

import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.Fence;
import java.util.OptionalLong;
import java.util.SortedSet;

/** The result of applying an assignment message. */
public sealed interface AssignResult {
  /**
   * The message was applied.
   *
   * @param changed tasks that are new or changed
   * @param withdrawn tasks that are no longer assigned
   */
  record Applied(AssignedWork work, SortedSet<TaskId> changed, SortedSet<TaskId> withdrawn)
      implements AssignResult {}

  /** The message is from a deposed leader and was ignored. The heartbeat reports {@code held}. */
  record Refused(Fence offered, Fence held) implements AssignResult {}

  /** An earlier message is missing, so nothing changed. A new session brings a complete set. */
  record Gap(OptionalLong held, long got) implements AssignResult {}
}
