package dev.waggle.it.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.node.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/** Runs {@code clients.py} outside the swarm, and keeps what it reports. */
final class Clients implements AutoCloseable {
  private static final int PORT = 8080;

  /** More than the application has tasks, so each of them was asked through each proxy. */
  private static final int IN_A_ROW = 10;

  private final Hosts hosts;
  private final Process process;
  private final Thread reader;
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

  Clients(Site site, Https https) throws IOException {
    hosts = site.hosts();
    List<String> line =
        new ArrayList<>(List.of("python3", "-I", Site.FILES.resolve("clients.py").toString()));
    line.addAll(List.of(Https.NAME, https.rootCertificate()));
    site.swarm().machines().forEach(host -> line.add(hosts.address(host, PORT)));
    ProcessBuilder builder = new ProcessBuilder(hosts.outside(line));
    builder.environment().putAll(hosts.environment());
    process = builder.redirectError(Site.RESULTS.resolve("clients.log").toFile()).start();
    reader = Threads.daemon("clients", this::read);
    reader.start();
  }

  private void read() {
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      lines.lines().map(Request::parse).forEach(requests::add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Request> requests() {
    return List.copyOf(requests);
  }

  void surge(boolean on) throws IOException {
    process.getOutputStream().write((on ? "surge\n" : "calm\n").getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  /** Waits until this release has answered several new requests in a row at each machine. */
  void awaitServed(List<Integer> machines, Release release) {
    Instant from = Instant.now();
    Predicate<Request> good = request -> request.ok() && request.text().equals(release.toString());
    for (int machine : machines) {
      Site.soon(
          "answers of release " + release + " at " + hosts.name(machine),
          () -> assertThat(last(machine, from)).hasSize(IN_A_ROW).allMatch(good));
    }
  }

  private List<Request> last(int machine, Instant from) {
    List<Request> all =
        requests.stream()
            .filter(it -> it.machine() == machine && it.row() > 0 && it.start().isAfter(from))
            .toList();
    return all.subList(Math.max(0, all.size() - IN_A_ROW), all.size());
  }

  /** Sends one GET that is not part of the recorded load. */
  String get(String path) {
    String url = "http://" + hosts.address(1, PORT) + path;
    List<String> curl = List.of("curl", "-fsS", "--noproxy", "*", "-m", "60", url);
    return new Command(hosts.outside(curl), hosts.environment()).run().required();
  }

  /** Stops the clients. Afterwards {@link #requests} is complete. */
  void stop() throws IOException {
    process.getOutputStream().close();
    Threads.join(Duration.ofMinutes(1), reader);
  }

  @Override
  public void close() {
    process.destroy();
  }
}
