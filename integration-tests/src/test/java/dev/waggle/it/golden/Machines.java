package dev.waggle.it.golden;

import dev.waggle.it.compat.Hosts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Which machine stands for which of the recordings, rec1 to rec5. Nobody can choose who wins an
 * election, so the winner takes the place of the one that was recorded.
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

  /** The text with the names and addresses of these machines. */
  String real(String text) {
    return RECORDED
        .matcher(text)
        .replaceAll(
            found -> {
              int number = Integer.parseInt(found.group(2));
              int host = number > COUNT ? number : order.get(number - 1);
              return found.group(1).equals("rec") ? hosts.name(host) : hosts.address(host);
            });
  }

  /** The text with the names and addresses of the recordings. */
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
