package dev.waggle.model.policy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The labels that mark the job of a {@code waggle stack run}. Only the leader writes them. */
public final class OneOff {
  /** The name of the service that the job was made from. */
  public static final String SERVICE = Label.PREFIX + "one-off";

  /** The stack of a job that was made from the Compose files. Its service need not exist. */
  public static final String STACK = SERVICE + ".stack";

  /** The stack into which the job copies a backup. It has that stack's DNS names. */
  public static final String INTO = SERVICE + ".into";

  /** Present if the job needs no client while it runs. */
  public static final String DETACHED = SERVICE + ".detached";

  /** The value of {@link #DETACHED} for a job that stays for a while after its end. */
  public static final String KEEP = "keep";

  /** Present if the job runs the service's own command on writable data. */
  public static final String SERVER = SERVICE + ".server";

  /** The id of the cron job whose work the run does, so that its success counts there. */
  public static final String RUN_OF = SERVICE + ".run-of";

  /** The id of the cron job that the run verifies. */
  public static final String VERIFIES = SERVICE + ".verifies";

  /** Present if the leader has made the run for a scheduled verification. It has no client. */
  public static final String SCHEDULED = SERVICE + ".scheduled";

  /** Who has made the run, as the history names them. */
  public static final String BY = SERVICE + ".by";

  /** The rows and columns that the terminal has at the start. */
  public static final String SIZE = SERVICE + ".size";

  private OneOff() {}

  public static boolean is(Map<String, String> serviceLabels) {
    return serviceLabels.containsKey(SERVICE);
  }

  public static Optional<String> stack(Map<String, String> serviceLabels) {
    return Optional.ofNullable(serviceLabels.get(STACK));
  }

  public static Optional<List<Integer>> size(Map<String, String> serviceLabels) {
    return Optional.ofNullable(serviceLabels.get(SIZE))
        .filter(size -> size.matches("\\d{1,4} \\d{1,4}"))
        .map(size -> Stream.of(size.split(" ")).map(Integer::valueOf).toList());
  }

  /** The name of a run of the service. A name has at most 63 characters. */
  public static String name(String service, String id) {
    return "%.50s-run-%.8s".formatted(service, id);
  }
}
