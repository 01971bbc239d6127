package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.StackUser.soon;
import static java.time.temporal.ChronoUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A stack that the released command has deployed twice, under its default rules. A client and a
 * cron job write to its pinned volume until it is closed. Its secret has the number of the release.
 */
final class ReleasedStack implements AutoCloseable {
  private static final String FILE = " --resolve-image never -c upgrade.yaml s";

  /** Writes through each machine in turn until stdin is closed. Prints what was acknowledged. */
  private static final String WRITE =
      """
      n=0; while :; do for to in %s; do
        timeout 0.2 cat; [ $? = 124 ] || exit; n=$((n + 1))
        [ "$(timeout 5 busybox wget -qO - "http://$to:8090/cgi-bin/write?$n")" = stored ] && echo $n
      done; done 2>/dev/null\
      """;

  private final FaultSwarm swarm;
  private final StackCommand released;
  private final StackCommand present;
  private final Running store;
  private final Map<Integer, Map<String, String>> containers;
  private final List<Integer> pinned;
  private final Background client;

  ReleasedStack(FaultSwarm swarm) {
    this.swarm = swarm;
    released = new StackCommand(swarm, 1, Swarms.released());
    present = new StackCommand(swarm, 1);
    // Only a run's task tells its scheduled minute, so all must be kept.
    released.client().docker("swarm update --task-history-limit 100").required();
    released.run(0, "RELEASE=1", "deploy" + FILE);
    released.run(0, "RELEASE=2", "deploy" + FILE);
    store = Running.of(swarm, "s_store", 1);
    containers = store.processes(swarm.machines());
    pinned = pins();
    assertThat(pinned).hasSize(1);
    assertThat(containers.get(pinned.getFirst())).hasSize(1);
    String addresses =
        swarm.machines().stream().map(swarm.hosts()::address).collect(Collectors.joining(" "));
    client = new Background(swarm.hosts(), 1, WRITE.formatted(addresses));
  }

  /** The first container still has all writes, and the cron job has run since that time. */
  void checkUntouched(Instant since) {
    checkData(2);
    awaitRun(since);
    store.assertUntouched(containers, 1);
  }

  /** The present command takes over the stack and its revisions. */
  void checkUpgraded() {
    present.run(0, "RELEASE=2", "plan --exit-code" + FILE);
    checkUntouched(Instant.now());

    present.run(0, "", "rollback s 1");
    checkData(1);

    present.run(0, "RELEASE=3", "deploy" + FILE);
    checkData(3);
    awaitRun(Instant.now());
    checkOneRunPerMinute();
  }

  /**
   * The stack is as before the upgrade, but has all data, and the released version can deploy it.
   */
  void checkDowngraded() {
    Instant since = Instant.now();
    checkData(2);
    released.run(0, "RELEASE=4", "deploy" + FILE);
    checkData(4);
    awaitRun(since);
  }

  private void checkData(int release) {
    for (int host : swarm.machines()) {
      soon(() -> assertThat(read(host, "/run/secrets/release")).containsExactly("" + release));
    }
    client.awaitMoreLines(5);
    List<String> acknowledged = client.printed().lines().toList();
    assertThat(read(1, "/data/writes")).containsAll(acknowledged);
    assertThat(pins()).isEqualTo(pinned);
  }

  private void awaitRun(Instant since) {
    soon(() -> {
      Map<String, Instant> runs = scheduledMinutes();
      runs.keySet().retainAll(read(1, "/data/runs"));
      assertThat(runs.values()).as("runs since %s", since).anyMatch(since::isBefore);
    });
  }

  private void checkOneRunPerMinute() {
    List<String> ran = read(1, "/data/runs");
    Map<String, Instant> minutes = scheduledMinutes();
    assertThat(minutes.keySet()).containsAll(ran);
    assertThat(ran.stream().map(minutes::get)).as("of %s", minutes).doesNotHaveDuplicates();
  }

  /** By task id. A leader starts only the newest run that is due, however late it is. */
  private Map<String, Instant> scheduledMinutes() {
    Map<String, Instant> minutes = new TreeMap<>();
    for (JsonNode task : swarm.get(1, "/tasks?filters={%22service%22:[%22s_tick%22]}")) {
      Instant created = Instant.parse(task.path("CreatedAt").asText());
      minutes.put(task.path("ID").asText(), created.truncatedTo(MINUTES));
    }
    return minutes;
  }

  private List<Integer> pins() {
    return swarm.nodesAt(1).entrySet().stream()
        .filter(node -> node.getValue().at("/Spec/Labels").has("dev.waggle.volume.s_data"))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Reads a file of the store through the machine's published port. */
  private List<String> read(int host, String path) {
    Hosts hosts = swarm.hosts();
    String url = "http://" + hosts.address(host, 8090) + path;
    List<String> wget = List.of("timeout", "20", "busybox", "wget", "-qO", "-", url);
    return new Command(hosts.on(1, wget), hosts.environment()).run().required().lines().toList();
  }

  @Override
  public void close() {
    client.close();
  }
}
