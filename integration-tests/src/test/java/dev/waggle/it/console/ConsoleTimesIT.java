package dev.waggle.it.console;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** {@code bench/console}: measures the console's response times, without asserting them. */
class ConsoleTimesIT {
  private static final int ROUNDS = 5;

  private final List<String> table =
      new ArrayList<>(List.of("| from → to | goal | measured |", "|---|---|---|"));

  @Test
  void measure() throws IOException {
    Browser.assumeInstalled();
    try (Shop shop = new Shop()) {
      shop.deployUnplaceable("many", 10_000);
      measurePages(shop);
      measureOutages(shop);
    }
    Files.write(Path.of("target/console-times.md"), table);
  }

  private void measurePages(Shop shop) {
    Browser browser = shop.browser;
    shop.signIn("anna", "administrator");
    browser.visit("services/many");
    browser.shows(".pager", "of 10,000");
    time(
        "page of a service of 10,000 tasks loaded → first row",
        1,
        ROUNDS,
        _ -> {
          browser.visit("services/many");
          browser.shows("tbody tr[data-key]");
        });
    time(
        "that service scaled by the API → the page shows it",
        1,
        ROUNDS,
        round -> {
          shop.scale("many", 10_001 + round);
          browser.shows(".pager", "of 10,00" + (1 + round));
        });
  }

  private void measureOutages(Shop shop) {
    Browser browser = shop.browser;
    int leader = shop.swarm.leader();
    int watched = leader % 3 + 1;
    browser.open(shop.swarm.link(watched, "anna", "viewer"));
    browser.shows("#connection", "Live");
    time(
        "leader killed → the page names it",
        3,
        1,
        _ -> {
          shop.swarm.kill(leader);
          browser.shows("#problems li", UpSwarm.name(leader));
        });
    browser.shows("#connection", "Live");
    time(
        "second manager killed → the page says that there is no leader",
        3,
        1,
        _ -> {
          shop.swarm.kill(watched % 3 + 1);
          browser.shows("#band-leader");
        });
    time(
        "the page's manager frozen → the page says that it is disconnected",
        6,
        1,
        _ -> shop.swarm.whileFrozen(watched, () -> browser.shows("#band-disconnected")));
    browser.lacks("#band-disconnected");
    time(
        "the page's manager killed → the page says that it is disconnected",
        3,
        1,
        _ -> {
          shop.swarm.kill(watched);
          browser.shows("#band-disconnected");
        });
  }

  /** Adds the median of the rounds. */
  private void time(String what, int goalSeconds, int rounds, IntConsumer round) {
    long[] nanos =
        IntStream.range(0, rounds)
            .mapToLong(number -> {
              long start = System.nanoTime();
              round.accept(number);
              return System.nanoTime() - start;
            })
            .sorted()
            .toArray();
    table.add(
        String.format(
            Locale.ROOT, "| %s | < %d s | %.2f s |", what, goalSeconds, nanos[rounds / 2] / 1e9));
  }
}
