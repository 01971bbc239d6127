package dev.waggle.model.stack;

import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.OpenEnum;

/** Why a service has its rollout state. Clients decide by this, never by the text beside it. */
public enum Reason implements OpenEnum, ApiNamed {
  /** A reason of a later version. */
  OTHER,
  /** It counts as failed only because someone else has changed or removed it. */
  OVERTAKEN,
  /** It runs after repeated failures that no rollout has caused. */
  RUNS_AGAIN,
  /** It waits for something. The two reasons below may then be those of a dependency. */
  WAITING,
  /** A task exited with 0, and its restart condition takes that for a failure. */
  EXITED,
  UNHEALTHY,
  /** It is stopped, or its tasks are stopping. */
  STOPPED,
  /** The stop of a task is not confirmed, because its node is Down. */
  NODE_DOWN,
  /** The last run or verification of a cron job has failed. It has converged nevertheless. */
  RUN_FAILED,
  /** It waits only for a node that is Down or drained. */
  NODE_AWAY,
  /** Its state is not the newest revision's doing, so no deploy waits for it or fails by it. */
  EXCUSED;

  /** Whether the text of a stored status gives this reason. */
  boolean isIn(String text) {
    return switch (this) {
      case OTHER, OVERTAKEN, RUNS_AGAIN, STOPPED, NODE_DOWN, RUN_FAILED, NODE_AWAY, EXCUSED ->
          false;

      case WAITING -> FrozenText.WAITS.isIn(text);
      case EXITED -> FrozenText.EXITED.isIn(text) && !FrozenText.EXITED_IN_PLACE.isIn(text);
      case UNHEALTHY -> FrozenText.CHECK_FAILED.isIn(text);
    };
  }
}
