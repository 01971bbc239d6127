package dev.waggle.it.soak;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import dev.waggle.it.container.Heap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Measures the machines' resources. Saves the details to files, to find a leak by diff. */
record Gauges(Site site) {
  /**
   * The minimum of this many samples is used, because cron jobs and health checks come and go.
   * Also, only every fourth full GC compacts fully; the others leave up to 8 MB of filler arrays.
   */
  private static final int SAMPLES = 4;

  private static final Duration APART = Duration.ofSeconds(10);
  private static final List<String> GROWING_PARTS = List.of("raft", "history", "images");

  /** Scripts that print one line per item. They get the JVM's process id. */
  private static final Map<Figure, String> LISTS =
      Map.of(
          Figure.THREADS,
          "cat /proc/$0/task/*/comm 2>/dev/null | sort",
          Figure.FILES,
          "readlink /proc/$0/fd/* | sort",
          Figure.PROCESSES,
          "ps -o args= -p \"$(ip netns pids \"$(hostname)\" | paste -sd,)\" | sort",
          Figure.RULES,
          "nft -s list ruleset | tr , '\\n' | grep '[[:alnum:]]' && iptables -w -S && ip rule",
          Figure.ROUTES,
          "ip -4 route show table all && ip neigh show nud permanent && bridge fdb | grep ' dst '",
          Figure.DEVICES,
          "ip -br link",
          Figure.CONNTRACK,
          "conntrack -L",
          Figure.ESTABLISHED,
          "conntrack -L -p tcp --state ESTABLISHED");

  /**
   * @param moment names the directory of the files
   * @param cache the machine that runs the cache
   */
  Measurement measure(String moment, String cache) throws IOException, InterruptedException {
    Map<String, Long> elections = elections();
    Set<String> leaders = new HashSet<>(Set.of(site.name(site.swarm().leader())));
    Map<String, Map<Figure, Long>> figures = figures(moment);
    elections().entrySet().stream()
        .filter(won -> !won.getValue().equals(elections.get(won.getKey())))
        .forEach(won -> leaders.add(won.getKey()));
    return new Measurement(figures, leaders, elections, cache);
  }

  /** Adds the sizes of the managers' data directories, part by part. */
  void sampleManagers(Plateau plateau) throws IOException {
    for (int host : site.swarm().managers()) {
      Path data = site.nodes().dataDirectory(host).toRealPath();
      for (String part : GROWING_PARTS) {
        plateau.add(site.name(host) + "/" + part, disk(data.resolve(part), List.of()).value());
      }
      plateau.add(site.name(host) + ", the rest", disk(data, GROWING_PARTS).value());
    }
  }

  /** Counts each machine's won elections in its log. Polling could miss a short term. */
  private Map<String, Long> elections() throws IOException {
    Map<String, Long> won = new TreeMap<>();
    for (int host : site.swarm().machines()) {
      won.put(
          site.name(host),
          Files.readAllLines(site.nodes().log(host), ISO_8859_1).stream()
              .filter(line -> line.contains("this manager leads in term"))
              .count());
    }
    assertThat(won.values()).as("elections in the logs").anyMatch(count -> count > 0);
    return won;
  }

  private Map<String, Map<Figure, Long>> figures(String moment)
      throws IOException, InterruptedException {
    Path directory = Files.createDirectories(Site.RESULTS.resolve(moment));
    Map<String, Map<Figure, Long>> all = new TreeMap<>();
    for (int sample = 1; sample <= SAMPLES; sample++) {
      for (int host : site.swarm().machines()) {
        Map<Figure, Long> min =
            all.computeIfAbsent(site.name(host), _ -> new EnumMap<>(Figure.class));
        for (Figure figure : Figure.values()) {
          Reading reading = read(host, figure);
          if (reading.value() < min.getOrDefault(figure, Long.MAX_VALUE)) {
            min.put(figure, reading.value());
            Files.writeString(directory.resolve(site.name(host) + "." + figure), reading.detail());
          }
        }
      }
      Thread.sleep(sample < SAMPLES ? APART.toMillis() : 0);
    }
    return all;
  }

  private record Reading(long value, String detail) {}

  private Reading read(int host, Figure figure) throws IOException, InterruptedException {
    return switch (figure) {
      case HEAP -> heap(host);
      case NODE_DISK -> disk(site.nodes().dataDirectory(host).toRealPath(), List.of("images"));
      case ENGINE_DISK -> disk(site.hosts().directory(host).resolve("data"), List.of());
      default -> count(host, LISTS.getOrDefault(figure, "false"));
    };
  }

  private Reading heap(int host) throws IOException, InterruptedException {
    Heap heap = Heap.of(site.nodes().jvm(host));
    return new Reading(
        heap.bytes() / 1024,
        heap.objects().entrySet().stream()
            .map(row -> row.getKey() + " " + row.getValue() + "\n")
            .collect(Collectors.joining()));
  }

  /**
   * Volumes and the node's logs are behind links, and do not count. A file may vanish while du
   * runs.
   */
  private static Reading disk(Path directory, List<String> without) {
    List<String> du = new ArrayList<>(List.of("du", "-xkad2", directory.toString()));
    without.forEach(name -> du.add("--exclude=" + directory.resolve(name)));
    String said = new Command(du, Map.of()).run().output();
    String total = said.lines().reduce("", (_, last) -> last);
    assertThat(total).endsWith("\t" + directory);
    return new Reading(Long.parseLong(total.substring(0, total.indexOf('\t'))), said);
  }

  private Reading count(int host, String script) {
    List<String> line = List.of("sh", "-c", script, String.valueOf(site.nodes().jvm(host)));
    String said =
        new Command(site.hosts().on(host, line), site.hosts().environment()).run().required();
    assertThat(said).as(script).isNotEmpty();
    return new Reading(said.lines().count(), said);
  }
}
