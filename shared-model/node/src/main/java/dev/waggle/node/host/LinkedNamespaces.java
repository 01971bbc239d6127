package dev.waggle.node.host;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the network namespaces at the far ends of this host's veth links, for any runtime. */
public final class LinkedNamespaces {
  public static final List<String> COMMAND =
      List.of("lsns", "-n", "-l", "-t", "net", "-o", "NETNSID,PID");
  private static final Pattern LINE = Pattern.compile("(?m)^ *([0-9]{1,9}) +([0-9]+) *$");

  private LinkedNamespaces() {}

  /** Parses the command's output to one pid per namespace, keyed by {@code link-netnsid}. */
  public static Map<Integer, String> pids(String output) {
    return LINE.matcher(output)
        .results()
        .collect(
            Collectors.toMap(
                line -> Integer.valueOf(line.group(1)), line -> line.group(2), (one, _) -> one));
  }
}
