package dev.waggle.agent.core.localnet;

import java.util.List;
import java.util.stream.Stream;

/** The aliases by which the engine's resolver finds the tasks of a service. */
public final class ServiceAliases {
  private static final String TASKS = "tasks.";

  private ServiceAliases() {}

  /**
   * @param aliases the service's aliases on one network, from its spec
   */
  public static List<String> of(String service, List<String> aliases) {
    return Stream.concat(Stream.of(service), aliases.stream())
        .flatMap(name -> Stream.of(name, TASKS + name))
        .distinct()
        .toList();
  }

  /** Whether the list has service aliases, not just the engine's own host name and short id. */
  static boolean areAmong(List<String> aliases) {
    return aliases.stream().anyMatch(name -> aliases.contains(TASKS + name));
  }
}
