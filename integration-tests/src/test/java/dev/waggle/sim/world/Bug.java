package dev.waggle.sim.world;

/**
 * Mistakes that a simulation can be made to make, each one that the real thing must not make: what
 * no seed notices is guarded by nothing. See {@code PlantedBugsSimTest}.
 */
public enum Bug {
  /** An agent confirms changes of its network table, and leaves its kernel as it is. */
  TABLE_CONFIRMED_NOT_APPLIED,
  /** An entry has its effect although its term was over when it came into the log. */
  TERM_NOT_CHECKED,
  /** A leader sends the registry login of one task with all tasks. */
  LOGIN_FOR_ALL_IMAGES,
  /** A paused node keeps its privileged tasks when it takes back its consent. */
  PAUSE_KEEPS_CONSENT,
  /** A report is acknowledged as soon as it came. */
  REPORT_ACKNOWLEDGED_BEFORE_COMMIT,
  /** A new leader begins to count the restarts of each slot anew. */
  RESTARTS_FORGOTTEN,
  /** A leader that was paused counts its own pause as silence of the nodes. */
  OWN_PAUSE_COUNTED,
  /** A new leader counts the old one's silence from when it was elected itself. */
  EARLIER_SILENCE_FORGOTTEN,
  /** A new leader places what waits as soon as the first agent has come. */
  PLACED_BEFORE_SESSIONS,
  /** A leader does not notice that an entry changes a node, or the cluster with it. */
  NODE_CHANGES_OVERLOOKED,
  /** A voter is removed although those that stay could not go on without it. */
  EVICTED_WITHOUT_MAJORITY,
  /** An agent starts what its disk says before it has heard what the managers want now. */
  STARTED_BEFORE_COMPLETE_SET,
  /** A manager that believes to lead opens sessions without asking a majority. */
  SESSION_WITHOUT_COMMIT,
  /** Neither side minds that nothing comes through a stream, as long as heartbeats pass. */
  DEAF_STREAM_TRUSTED,
  /** All processes of a node tell the same process id. */
  PROCESS_ID_COPIED,
  /** An agent does not keep what it has seen the highest fence of. */
  FENCE_NOT_KEPT,
  /** An agent leaves alone what a node had on its engine that the swarm has no more. */
  FORMER_SELF_FORGOTTEN,
  /** An agent takes any answer as leave to remove all images of its question. */
  KEPT_IMAGES_SWEPT,
  /** An agent reports that a volume is detached, and has not called the plugin. */
  DETACH_ONLY_REPORTED,
  /** An agent calls no plugin while a call for another volume is under way. */
  ONE_VOLUME_AT_A_TIME,
  /** A manager that comes back does not ask whether the swarm was made anew without it. */
  LIVES_NOT_ASKED,
  /** The end of a container is told when its stop is asked for. */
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
  /** A new leader gives each move of a drain its whole time again. */
  DRAIN_WAITS_ANEW,
  /** A new leader does not know which specs wait for their dependencies. */
  HOLDS_FORGOTTEN,
  /** A new leader whose clock is behind counts schedules from its own time. */
  SCHEDULE_COUNTED_FROM_ELECTION,
  /** A restore takes the instants since the backup for missed. */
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
  /** A task without figures counts as idle. */
  MISSING_TAKEN_FOR_IDLE,
  /** A step up adds one task more, whatever the range. */
  SCALED_ONE_TOO_FAR,
  /** A release of a service that scales begins with at least four tasks. */
  DEPLOY_CHANGES_COUNT,
  /** The figures of a steady load swing. */
  USE_COUNTED_TWICE_AT_TIMES,
  /** The leader stamps each service that it measures, once a minute. */
  USAGE_LOGGED
}
