package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.container.ServiceWriter;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients that keep writing to each manager during faults. */
final class Writers implements AutoCloseable {
  private final FaultSwarm swarm;
  private final SortedMap<Integer, List<ServiceWriter>> writers = new TreeMap<>();

  private Writers(FaultSwarm swarm) {
    this.swarm = swarm;
  }

  /** Starts one client for each manager. */
  static Writers start(FaultSwarm swarm, String prefix) {
    return start(swarm, prefix, 1);
  }

  /**
   * Starts the clients and waits until each manager has acknowledged writes.
   *
   * @param prefix the prefix of the service names; unique for each test
   * @param clients the number of clients for each manager
   */
  static Writers start(FaultSwarm swarm, String prefix, int clients) {
    Writers all = new Writers(swarm);
    for (int host : swarm.managers()) {
      all.writers.put(
          host,
          IntStream.rangeClosed(1, clients)
              .mapToObj(n -> prefix + "-" + host + "-" + n)
              .map(name -> ServiceWriter.start(name, swarm.api(host)))
              .toList());
    }
    swarm.managers().forEach(host -> all.awaitMore(host, 3));
    return all;
  }

  /** Waits until that manager has acknowledged {@code more} further writes. */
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

  private Stream<ServiceWriter> all() {
    return writers.values().stream().flatMap(List::stream);
  }

  /** Stops the clients and waits for their last responses. */
  @Override
  public void close() {
    all().forEach(ServiceWriter::close);
  }

  /**
   * Asserts that every manager's own state has each acknowledged write once, and no refused write.
   * Call it after all writers have stopped.
   */
  void assertConsistent() {
    Map<String, String> listed = swarm.services(1);
    assertThat(listed.values()).doesNotHaveDuplicates();
    for (ServiceWriter writer : all().toList()) {
      assertThat(listed.values()).as(writer.name()).containsAll(writer.acknowledged());
      Map<String, String> doneAllTheSame = new TreeMap<>(writer.refused());
      doneAllTheSame.keySet().retainAll(listed.values());
      assertThat(doneAllTheSame).as("refused and there").isEmpty();
    }
    swarm.awaitSameEverywhere("/services");
  }
}
