package dev.waggle.model.policy;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The options of {@code docker run} for which a stack file has a key. */
public final class StackKeys {
  private static final String TABLE =
      """
      cap_add --cap-add; cap_drop --cap-drop; sysctls --sysctl; ulimits --ulimit; init --init
      volumes -v --volume --mount --tmpfs; read_only --read-only; user -u --user
      ports -p --publish; networks --network --net --network-alias; hostname -h --hostname
      dns --dns; dns_search --dns-search; extra_hosts --add-host; labels -l --label
      environment -e --env; env_file --env-file; entrypoint --entrypoint; working_dir -w --workdir
      tty -t --tty; stdin_open -i --interactive; logging --log-driver --log-opt
      stop_signal --stop-signal; stop_grace_period --stop-timeout; oom_score_adj --oom-score-adj
      healthcheck --health-cmd --health-interval --health-retries --health-timeout --no-healthcheck
      deploy.resources.limits -m --memory --cpus --pids-limit; deploy.restart_policy --restart
      deploy.resources.reservations --memory-reservation
      """;

  private StackKeys() {}

  /** The key that replaces each option, as a dotted path in a service. */
  public static Map<String, String> byOption() {
    Map<String, String> keys = new TreeMap<>();
    for (String row : TABLE.split("; |\n")) {
      String[] words = row.split(" ");
      Stream.of(words).skip(1).forEach(option -> keys.put(option, words[0]));
    }
    return keys;
  }
}
