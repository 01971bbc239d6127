package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.container.ServiceWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients at each manager that write on, whatever happens. */
final class Writers implements AutoCloseable {
  private final FaultSwarm swarm;
  private final SortedMap<Integer, List<ServiceWriter>> writers = new TreeMap<>();
  private final Set<String> excused = new HashSet<>();

  private Writers(FaultSwarm swarm) {
    this.swarm = swarm;
  }

  /** One at each manager; the rest as below. */
  static Writers start(FaultSwarm swarm, String story) {
    return start(swarm, story, 1);
  }

  /**
   * Begins to write, and returns once something was written at each manager.
   *
   * @param story begins the names of what is written; each has its own
   * @param clients at each manager
   */
  static Writers start(FaultSwarm swarm, String story, int clients) {
    Writers all = new Writers(swarm);
    for (int host : swarm.managers()) {
      all.writers.put(
          host,
          IntStream.rangeClosed(1, clients)
              .mapToObj(n -> story + "-" + host + "-" + n)
              .map(name -> ServiceWriter.start(name, swarm.api(host)))
              .toList());
    }
    swarm.managers().forEach(host -> all.awaitMore(host, 3));
    return all;
  }

  /** Waits until so many more writes at that manager were acknowledged. */
  void awaitMore(int host, int more) {
    int enough = acknowledgedAt(host).size() + more;
    eventually("acknowledged writes at machine " + host)
        .until(() -> acknowledgedAt(host).size() >= enough);
  }

  List<String> acknowledgedAt(int host) {
    return writers.get(host).stream().flatMap(writer -> writer.acknowledged().stream()).toList();
  }

  /** Waits until a write at that manager was not acknowledged. */
  void awaitRefusal(int host) {
    int before = refusals(host);
    eventually("a refused write at machine " + host).until(() -> refusals(host) > before);
  }

  private int refusals(int host) {
    return writers.get(host).stream()
        .mapToInt(writer -> writer.refused().size() + writer.unknown().size())
        .sum();
  }

  /** The writes that this manager has refused with 408 so far may be there all the same. */
  void excuseTimeouts(int host) {
    writers.getOrDefault(host, List.of()).stream()
        .flatMap(writer -> writer.refused().entrySet().stream())
        .filter(refusal -> refusal.getValue().startsWith("408 "))
        .forEach(refusal -> excused.add(refusal.getKey()));
  }

  private Stream<ServiceWriter> all() {
    return writers.values().stream().flatMap(List::stream);
  }

  /** Returns when each has the answer to its last request. */
  @Override
  public void close() {
    all().forEach(ServiceWriter::close);
  }

  /**
   * All managers know the same, each for itself: every acknowledged write, no refused one, and none
   * twice. To be called when nobody writes any more.
   */
  void assertOneTruth() {
    Map<String, String> listed = swarm.services(1);
    assertThat(listed.values()).doesNotHaveDuplicates();
    for (ServiceWriter writer : all().toList()) {
      assertThat(listed.values()).as(writer.name()).containsAll(writer.acknowledged());
      Map<String, String> doneAllTheSame = new TreeMap<>(writer.refused());
      doneAllTheSame.keySet().retainAll(listed.values());
      doneAllTheSame.keySet().removeAll(excused);
      assertThat(doneAllTheSame).as("refused and there").isEmpty();
    }
    swarm.awaitSameEverywhere("/services");
  }
}
