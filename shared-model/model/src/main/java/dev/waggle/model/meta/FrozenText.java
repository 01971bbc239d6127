package dev.waggle.model.meta;

import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The texts that Waggle reads again, each written and recognized by one template. Released versions
 * send, store and search for them, so none may be reworded. A hole {@code <REGEX>} takes a value,
 * and {@code <>} takes any.
 */
public enum FrozenText {
  // A task's message, which is the only stored marker of its condition.
  AWAITS_ALLOCATION("pending network allocation"),
  HELD("pending start order"),
  IMAGE_MISSING("pulling the image ahead"),
  PROVISIONAL("started after an early health check"),
  EVICTED("task rejected by constraint enforcer"), // its container may still run
  EVICTED_FROM_VOLUME("task rejected by volume enforcer"),
  NODE_LOST("Task belonged to a node that has been deleted, and was down"),

  // A task's error, or a part of it.
  EXIT("task: non-zero exit (<-?\\d+>)"),
  EXITED("it exited with 0"),
  EXITED_IN_PLACE("it exited with 0 in place of a task that was running"),
  CHECK_FAILED("the health check failed"),
  SHUT_DOWN("the engine or its machine was shut down"),
  NO_SUCH_IMAGE("No such image: <\\S+>"),
  PULL_FAILED("<>: the pull failed: <>"),
  NETWORK_WAIT("network <>: <>"),
  DISK_WAIT("waiting for disk space: <>"),
  PINNED("pinned <>"),
  DATA_GONE(" is gone from this node"),
  OLD_COPY(" is an old copy that a move has left"),
  COMPOSE_WRITES("Compose's container <>"),
  TWIN("its twin <\\S+> writes to <>, and a second writer can corrupt it. "),
  MOVE_WAIT("waits for <(?:volume|path) (?s:.*?)>, which moves from <> to <>"),

  // The status of an update, a job or a rollout.
  WAITS("waits for <>"),
  HEALTH_WAIT("waits for <[\\w.-]+>: <0 of |no task of |.*health check>"),
  NO_SERVICE("no service <\\S+>"),
  IMAGE_WAIT("; waiting for the image on <>"),
  IMAGE_RETRY("; waiting for the image on <>, which tries again: <>"),
  LIMIT_WAIT("; waiting, because <>"),
  DUE_TO_TASK(" due to failure or early termination of task <\\w+: (.+)>"),
  DUE_TO_DEPENDENCY(" due to a failed dependency: <.+>"),
  NO_SUCCESSOR(", and the old task stays: <>"),
  JOB_FAILED("the run failed: <>"),
  OVERTAKEN(" before the rollout ended"),
  RUNS_AGAIN("; it runs again"),

  // What the policies write into statuses and the history.
  NEXT_RUN("next run <>"),
  NO_NEXT_RUN("no next run: <>"),
  RUNS_ONLY("runs only <>"),
  RUN("the run of <>"),
  RUN_BEGAN("the run of <\\S+ \\S+ \\S+> began"),
  RUN_FAILED("the run of <\\S+ \\S+ \\S+> failed: <.*>"),
  RUN_LOST("the run of <\\S+ \\S+ \\S+> was <skipped|missed|replaced>: <[^;]*>"),
  SETBACK(" <failed|was skipped|was missed>: "),
  UNDER_WAY(" under way"),
  CALLED_OFF("called off <>"),
  MOVE("the move of <>"),

  // A node's message, or one of its remarks.
  NODE_LEFT("the node has left the swarm"),
  NODE_STARTING("the node is starting, its tasks run on"), // its grace period has begun
  NODE_AWAITED("the swarm was restored, and waits for this node to rejoin"),
  NODE_SHUTTING_DOWN("the machine is shutting down"),
  ENGINE_DOWN("the node's engine does not answer: start or restart it"),
  LOCAL_MODE("networks are in local mode: they reach this machine only"),
  DISK_PRESSURE("the engine's disk has reached 85 %"),
  REFUSED_RESTORE("refused to follow a restore at <[\\w.:%\\[\\]-]{1,300}> (<[0-9TZ:-]{1,30}>)"),

  // A manager's warning, which it must send to docker as a line of a task's log.
  INCOMPLETE_LOGS("incomplete logs: <>"),

  // A manager's refusal.
  UNLISTED_KEY("this manager does not list this node's key"),
  JOIN_WITH("join with an <\\w+> address"),
  REGISTRY_REFUSED("the registry refused <.*?>: ");

  private final String format;
  private final String head;
  private final Pattern pattern;

  FrozenText(String template) {
    String[] parts = template.split("[<>]", -1); // words and holes alternate
    StringBuilder regex = new StringBuilder(Pattern.quote(parts[0]));
    for (int i = 1; i < parts.length; i += 2) {
      String any = parts[i + 1].isEmpty() ? "(?s:.*)" : "(?s:.*?)";
      regex.append("(" + (parts[i].isEmpty() ? any : parts[i]) + ")" + Pattern.quote(parts[i + 1]));
    }
    this.format = template.replace("%", "%%").replaceAll("<[^>]*>", "%s");
    this.head = parts[0];
    this.pattern = Pattern.compile(regex.toString());
  }

  /** Writes the text, with one value for each hole. */
  public String text(Object... values) {
    return format.formatted(values);
  }

  public boolean is(String text) {
    return text.startsWith(head) && pattern.matcher(text).matches();
  }

  public boolean is(Optional<String> text) {
    return text.isPresent() && is(text.get());
  }

  public boolean begins(String text) {
    return parse(text).isPresent();
  }

  public boolean isIn(String text) {
    return text.contains(head) && pattern.matcher(text).find();
  }

  public boolean ends(String text) {
    return findAll(text).anyMatch(found -> found.end() == text.length());
  }

  /** Returns the holes' values as groups, if the text begins with this one. */
  public Optional<MatchResult> parse(String text) {
    Matcher found = pattern.matcher(text);
    return found.lookingAt() ? Optional.of(found) : Optional.empty();
  }

  public Stream<MatchResult> findAll(String text) {
    return pattern.matcher(text).results();
  }

  /** Returns a group of the first occurrence in the text: 1 is the first hole, 0 all of it. */
  public Optional<String> find(String text, int group) {
    return findAll(text).findFirst().map(found -> found.group(group));
  }

  /** Whether a task's error names the volume or path, and not just one whose name is longer. */
  public static boolean names(String text, String data) {
    return text.contains(data + " ") || text.contains(data + ", ");
  }
}
