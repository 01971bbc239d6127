package dev.waggle.sim.world;

/**
 * Bugs that can be planted in a simulation, to prove that its invariants detect them. See {@code
 * PlantedBugsSimTest}.
 */
public enum Bug {
  /** An agent confirms changes of its network table, and leaves its kernel as it is. */
  TABLE_CONFIRMED_NOT_APPLIED,
  /** An entry takes effect although it was appended in a later term than it was proposed. */
  TERM_NOT_CHECKED,
  /** A leader sends the registry login of one task with all tasks. */
  LOGIN_FOR_ALL_IMAGES,
  /** A paused node keeps its privileged tasks when it takes back its consent. */
  PAUSE_KEEPS_CONSENT,
  /** A status report is acknowledged before it is committed. */
  REPORT_ACKNOWLEDGED_BEFORE_COMMIT,
  /** A new leader begins to count the restarts of each slot anew. */
  RESTARTS_FORGOTTEN,
  /** A leader that was paused counts its own pause as silence of the nodes. */
  OWN_PAUSE_COUNTED,
  /** A new leader counts the old one's silence from when it was elected itself. */
  EARLIER_SILENCE_FORGOTTEN,
  /** A new leader schedules pending tasks as soon as the first agent has a session. */
  PLACED_BEFORE_SESSIONS,
  /** A leader does not notice that an entry changes a node, or the cluster with it. */
  NODE_CHANGES_OVERLOOKED,
  /** A voter is removed although the remaining ones have no reachable majority. */
  EVICTED_WITHOUT_MAJORITY,
  /** An agent starts the tasks on its disk before it has received its current assignments. */
  STARTED_BEFORE_COMPLETE_SET,
  /** A manager that believes it leads opens sessions without asking a majority. */
  SESSION_WITHOUT_COMMIT,
  /** Neither side times out a silent assignment stream while heartbeats get through. */
  DEAF_STREAM_TRUSTED,
  /** All processes of a node report the same process id. */
  PROCESS_ID_COPIED,
  /** An agent does not persist the highest fence that it has seen. */
  FENCE_NOT_KEPT,
  /** An agent keeps the containers that a removed node left on the same engine. */
  FORMER_SELF_FORGOTTEN,
  /** An agent removes all images that it asked about, whatever the leader answers. */
  KEPT_IMAGES_SWEPT,
  /** An agent reports that a volume is detached, and has not called the plugin. */
  DETACH_ONLY_REPORTED,
  /** An agent calls no plugin while a call for another volume is under way. */
  ONE_VOLUME_AT_A_TIME,
  /** A returning manager does not ask the others whether a later epoch has begun. */
  EPOCHS_NOT_ASKED,
  /** A container is reported stopped as soon as its stop is requested. */
  END_TOLD_TOO_EARLY,
  /** A manager whose log is missing starts with an empty one, under the raft id that it had. */
  MISSING_LOG_TAKEN_FOR_NEW,
  /** A node that starts answers before it has read its identity. */
  DISK_READ_AFTER_FIRST_ANSWER,
  /** The lifecycle is not told that an action or a query has failed. */
  FAILURE_SWALLOWED,
  /** An agent does not read which restores its node has refused. */
  REFUSALS_NOT_READ,
  /** The rebalancer stops the old task as soon as the new one is made. */
  MOVE_STOPS_FIRST,
  /** A new leader restarts the timeout of each drain move. */
  DRAIN_WAITS_ANEW,
  /** A new leader does not know which specs wait for their dependencies. */
  HOLDS_FORGOTTEN,
  /** A new leader whose clock is behind counts schedules from its own time. */
  SCHEDULE_COUNTED_FROM_ELECTION,
  /** A restore treats the cron times since the backup as missed runs. */
  RESTORE_CATCHES_UP,
  /** A node that is Down loses its pins. */
  PINS_DROPPED_WHEN_DOWN,
  /** A node that does not answer counts as one without the data. */
  SILENCE_TAKEN_FOR_NO_DATA,
  /** A task without the label is placed without regard to the pinned volume that it mounts. */
  ONLY_LABELLED_TASKS_FOLLOW,
  /** Each pinned service counts as one that allows the overlap. */
  START_FIRST_OVERLAPS,
  /** A task on pinned data starts when its predecessor is overdue, as any other does. */
  WRITER_AWAITED_ONLY_A_WHILE,
  /** An evicted task is deleted before its container has stopped. */
  EVICTED_WRITER_REAPED,
  /** A task of a removed slot or service is deleted before its container has stopped. */
  REMOVED_WRITER_REAPED,
  /** An agent starts a task beside its duplicate, which a former node has left. */
  DUPLICATE_NOT_AWAITED,
  /** An agent does not mark the copy that a move has left. */
  OLD_COPY_NOT_MARKED,
  /** {@code node rm} removes a node with pins, as {@code --force} does. */
  PINS_NOT_KEPT,
  /** A machine that has joined again does not tell which nodes it was. */
  FORMER_NODES_FORGOTTEN,
  /** An agent reports an image as present, although its pull has failed. */
  FAILED_PULL_CONFIRMED,
  /** A task without usage samples counts as idle. */
  MISSING_TAKEN_FOR_IDLE,
  /** Scaling up adds one extra task, even beyond the range. */
  SCALED_ONE_TOO_FAR,
  /** Deploying an autoscaled service raises its replicas to at least four. */
  DEPLOY_CHANGES_COUNT,
  /** The reported usage of a steady load oscillates. */
  USE_COUNTED_TWICE_AT_TIMES,
  /** The leader writes each measured service to the log once a minute. */
  USAGE_LOGGED
}
