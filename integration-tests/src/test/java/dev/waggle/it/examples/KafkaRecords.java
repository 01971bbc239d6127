package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.it.compat.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** What the producer of {@code clusters/load.yaml} has sent. It never retries a record. */
final class KafkaRecords {
  private static final String ACKNOWLEDGED = "producer_send_success";
  private static final String FAILED = "producer_send_error";
  private static final int PARTITIONS = 3;

  private final ClusterProject project;
  private final String producer;
  private int reported;

  KafkaRecords(ClusterProject project) {
    this.project = project;
    producer = project.container(project.desk(), "producer");
  }

  /** Waits until each partition has acknowledged a new record. */
  void awaitMore() throws IOException {
    int before = events(ACKNOWLEDGED).size();
    eventually("new records in all partitions")
        .pollInterval(Duration.ofSeconds(2))
        .until(() ->
            events(ACKNOWLEDGED).stream()
                    .skip(before)
                    .map(event -> event.path("partition"))
                    .distinct()
                    .count()
                == PARTITIONS);
  }

  /** Reads the topic from its beginning, until each record acknowledged so far has come. */
  void assertAllAreReadBack() throws IOException {
    List<String> acknowledged =
        events(ACKNOWLEDGED).stream().map(event -> event.path("value").asText()).toList();
    assertThat(acknowledged).isNotEmpty().doesNotHaveDuplicates();
    String reader =
        project.exec(
            project.desk(),
            "producer",
            ": >/tmp/read; /opt/kafka/bin/kafka-console-consumer.sh --bootstrap-server kafka:9092"
                + " --topic orders --from-beginning >>/tmp/read 2>/dev/null & echo $!");
    eventually("the records")
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> {
          Set<String> missing = new TreeSet<>(acknowledged);
          docker("exec", producer, "cat", "/tmp/read").lines().forEach(missing::remove);
          assertThat(missing).as("acknowledged, but not read back").isEmpty();
        });
    project.exec(project.desk(), "producer", "kill " + reader);
    System.out.printf("| read back | %d records |%n", acknowledged.size());
  }

  /** Prints the longest time without an acknowledgement since the last report. */
  void report(String event) throws IOException {
    List<Long> times =
        events(ACKNOWLEDGED).stream().map(sent -> sent.path("timestamp").asLong()).toList();
    long gap =
        IntStream.range(Math.max(reported, 1), times.size())
            .mapToLong(i -> times.get(i) - times.get(i - 1))
            .max()
            .orElseThrow();
    reported = times.size();
    System.out.printf(
        "| %s | gap %.1f s; so far %d acknowledged, %d failed |%n",
        event, gap / 1000.0, times.size(), events(FAILED).size());
  }

  private List<JsonNode> events(String name) throws IOException {
    return new ObjectMapper()
        .readerFor(JsonNode.class).<JsonNode>readValues(docker("logs", producer)).readAll().stream()
            .filter(event -> event.path("name").asText().equals(name))
            .toList();
  }

  /** Keeps the records out of the transcript. */
  private String docker(String... arguments) {
    String socket = "unix://" + project.example().hosts().engineSocket(project.desk());
    List<String> line = new ArrayList<>(List.of("docker", "-H", socket));
    line.addAll(List.of(arguments));
    return new Command(line, Map.of()).run().required();
  }
}
