package dev.waggle.model.policy;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The options of {@code docker run} for which a stack file has a key. */
final class StackKeys {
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

  static Optional<String> of(String option) {
    return Stream.of(TABLE.split("; |\n"))
        .map(row -> List.of(row.split(" ")))
        .filter(row -> row.contains(option))
        .map(row -> row.get(0))
        .findFirst();
  }
}
