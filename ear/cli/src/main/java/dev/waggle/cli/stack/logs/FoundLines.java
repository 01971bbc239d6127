package dev.waggle.cli.stack.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Duplex;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.stack.StackName;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.logs.LogDetails;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A search in a stack's live and kept logs. */
final class FoundLines {
  private final StackApi api;
  private final String stack;
  private final List<String> names;

  /** The short names of the services that have had a line. */
  private final Set<String> seen = new HashSet<>();

  /**
   * @param names short or full names of services, which need not exist any more; none for all
   */
  FoundLines(StackApi api, String stack, List<String> names) {
    this.api = api;
    this.stack = stack;
    this.names = names;
  }

  /** Fails for a name that is neither deployed nor has had a line, since it may be mistyped. */
  void requireKnownNames(List<Service> deployed) {
    Set<String> known = new TreeSet<>(seen);
    deployed.forEach(service -> known.add(StackChoice.shortName(service)));
    if (known.isEmpty()) {
      throw new Failure(
          "there is no stack %s, and no such line of it is kept: give --stack a name from \"waggle stack ls\""
              .formatted(stack));
    }
    for (String name : names) {
      if (!known.contains(name) && !known.contains(StackName.shortName(stack, name))) {
        throw new Failure(
            "stack %s has no service %s, and no such line of it is kept: use one of %s"
                .formatted(stack, name, String.join(", ", known)));
      }
    }
  }

  /** Prints the lines until {@code print} returns false. */
  void read(String query, Predicate<LogLine> print, Consumer<String> warn) {
    StringBuilder path = new StringBuilder(Paths.STACKS + "/" + stack + "/logs?" + query);
    names.stream()
        .flatMap(name -> Stream.of(name, stack + "_" + name))
        .forEach(name -> path.append("&service=").append(URLEncoder.encode(name, UTF_8)));
    boolean isOpen = false;
    try (Duplex connection = api.connection().open()) {
      DataInputStream stream = connection.request("GET", path.toString());
      isOpen = true;
      for (boolean more = true; more; ) {
        more = Duplex.frame(stream).filter(it -> take(it, print, warn)).isPresent();
      }
    } catch (IOException e) {
      throw isOpen
          ? new Failure("lost the connection to " + api.swarm() + ": go on with --since")
          : api.connection().unreachable(e);
    }
  }

  private boolean take(Duplex.Frame frame, Predicate<LogLine> print, Consumer<String> warn) {
    String[] parts =
        new String(frame.bytes(), 0, frame.bytes().length - 1, ISO_8859_1).split(" ", 3);
    Map<String, String> details = new HashMap<>();
    for (String detail : parts[1].split(",", -1)) {
      String[] pair = detail.split("=", 2);
      details.put(pair[0], pair[1]);
    }
    if (details.containsKey(LogDetails.WARNING)) {
      warn.accept(new String(parts[2].getBytes(ISO_8859_1), UTF_8));
      return true;
    }
    String service = StackName.shortName(stack, details.getOrDefault(LogDetails.SERVICE, ""));
    seen.add(service);
    return print.test(
        new LogLine(
            parts[0],
            details.getOrDefault(LogDetails.TASK, ""),
            service + "." + details.get(LogDetails.REPLICA),
            Printable.line(URLDecoder.decode(details.getOrDefault(LogDetails.NODE, ""), UTF_8)),
            details.containsKey(LogDetails.ENDED) && !details.containsKey(LogDetails.JOB),
            parts[2]));
  }
}
