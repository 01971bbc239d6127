package dev.waggle.it.soak;

import dev.waggle.it.compat.Client;
import java.util.List;

/** The members of the replicated database. Each manager has one. */
record Members(Site site) {
  /** Waits until the database can lose a machine. Returns the primary's. */
  int awaitPrimary() {
    List<Integer> machines = site.swarm().managers();
    return Site.polling("a primary with two standbys")
            .until(
                () -> machines.stream().map(this::role).toList(),
                roles ->
                    roles.stream()
                        .sorted()
                        .toList()
                        .equals(List.of("primary", "streaming", "streaming")))
            .indexOf("primary")
        + 1;
  }

  /** Patroni answers this route with 200 only for the primary, and for a standby that it counts. */
  private String role(int host) {
    String ask =
        """
        exec "$(docker ps -qf 'name=shop_pg\\.')" sh -c \
          'curl -fsm 5 127.0.0.1:8008/read-only-quorum | jq -r ".replication_state // .role"'\
        """;
    return new Client(site.hosts().engineSocket(host)).docker(ask).output().strip();
  }
}
