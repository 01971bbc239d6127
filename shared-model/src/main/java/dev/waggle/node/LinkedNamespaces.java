package dev.waggle.node;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The network namespaces at the other ends of this one's veth links, whatever runtime has made
 * them.
 */
public final class LinkedNamespaces {
  public static final List<String> COMMAND =
      List.of("lsns", "-n", "-l", "-t", "net", "-o", "NETNSID,PID");
  private static final Pattern LINE = Pattern.compile("(?m)^ *([0-9]{1,9}) +([0-9]+) *$");

  private LinkedNamespaces() {}

  /**
   * From the output of the command: the pid of a process in each, by a link's {@code link-netnsid}.
   */
  public static Map<Integer, String> pids(String output) {
    return LINE.matcher(output)
        .results()
        .collect(
            Collectors.toMap(
                line -> Integer.valueOf(line.group(1)),
                line -> line.group(2),
                (one, other) -> one));
  }
}
