package dev.waggle.model.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An entry of {@code Services} in the verbose inspection of a network.
 *
 * @param vip empty with {@code dnsrr}
 */
public record NetworkService(Optional<String> vip, List<String> ports, List<Member> tasks) {
  /**
   * A task or a standalone container. Its id stands in for the endpoint id, which only its own
   * engine knows.
   */
  public record Member(String name, String id, String ip, String host) {
    private Map<String, Object> json() {
      return new TreeMap<>(
          Map.of(
              "Name", name, "EndpointID", id, "EndpointIP", ip, "Info", Map.of("Host IP", host)));
    }
  }

  public NetworkService {
    ports = List.copyOf(ports);
    tasks = List.copyOf(tasks);
  }

  /** Docker shows standalone containers as the tasks of a service with an empty name. */
  public static NetworkService standalone(List<Member> containers) {
    return new NetworkService(Optional.empty(), List.of(), containers);
  }

  public static String port(long target, long published) {
    return "Target: " + target + ", Publish: " + published;
  }

  /** Returns Docker's JSON, which shows a missing VIP as {@code <nil>}. */
  public Map<String, Object> json() {
    return new TreeMap<>(
        Map.of(
            "VIP",
            vip.orElse("<nil>"),
            "Ports",
            ports,
            "LocalLBIndex",
            0,
            "Tasks",
            tasks.stream().map(Member::json).toList()));
  }
}
