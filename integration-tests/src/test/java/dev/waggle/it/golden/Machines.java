package dev.waggle.it.golden;

import dev.waggle.it.compat.Hosts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Maps the recorded host names, rec1 to rec5, to test machines. Elections are not deterministic, so
 * the actual winner swaps names with the recorded winner.
 */
final class Machines {
  static final int COUNT = 5;
  private static final Pattern RECORDED = Pattern.compile("\\b(rec|10\\.56\\.0\\.)([1-5]|99)\\b");

  private final Hosts hosts;
  private final List<Integer> order = new ArrayList<>(List.of(1, 2, 3, 4, 5));

  Machines(Hosts hosts) {
    this.hosts = hosts;
  }

  /** The number of the machine that stands for that name of the recordings. */
  int host(String recorded) {
    return order.get(place(recorded));
  }

  void swap(String recorded, String other) {
    Collections.swap(order, place(recorded), place(other));
  }

  private static int place(String recorded) {
    return Integer.parseInt(recorded.substring("rec".length())) - 1;
  }

  /** Replaces the recorded names and addresses with those of the test machines. */
  String real(String text) {
    return RECORDED
        .matcher(text)
        .replaceAll(found -> {
          int number = Integer.parseInt(found.group(2));
          int host = number > COUNT ? number : order.get(number - 1);
          return found.group(1).equals("rec") ? hosts.name(host) : hosts.address(host);
        });
  }

  /** Replaces the test machines' names and addresses with the recorded ones. */
  String recorded(String text) {
    String result = text.replace(hosts.address(99), "10.56.0.99");
    for (int number = 1; number <= COUNT; number++) {
      int host = order.get(number - 1);
      result =
          result
              .replace(hosts.name(host), "rec" + number)
              .replace(hosts.address(host), "10.56.0." + number);
    }
    return result;
  }
}
