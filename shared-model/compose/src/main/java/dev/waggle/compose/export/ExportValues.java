package dev.waggle.compose.export;

import static dev.waggle.compose.export.ApiTree.at;
import static dev.waggle.compose.export.ApiTree.text;

import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.validation.ImageReference;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts single values of the API to their syntax in a Compose file. */
final class ExportValues {
  private static final int MEGABYTE = 1 << 20;

  private ExportValues() {}

  /** Docker would ignore the name of a loopback port and open it, but refuses {@code host_ip}. */
  static Object portName(String name) {
    return name.startsWith(PortConfig.HOST_IP)
        ? Map.of("host_ip", name.substring(PortConfig.HOST_IP.length()))
        : Map.of("name", name);
  }

  static String billionths(Object number) {
    return new BigDecimal(number.toString()).movePointLeft(9).stripTrailingZeros().toPlainString();
  }

  static String bytes(long count) {
    return count % MEGABYTE == 0 ? count / MEGABYTE + "M" : Long.toString(count);
  }

  /** Returns the image as written in the file, unless it changed since. A deploy pins it again. */
  static String image(Object service) {
    String running = text(service, "TaskTemplate.ContainerSpec.Image");
    List<String> runningKeys =
        Stream.of(running, ImageReference.withoutDigest(running)).map(ImageReference::key).toList();
    return at(service, "Labels")
        .map(labels -> (String) ((Map<?, ?>) labels).get(Labels.STACK_IMAGE))
        .filter(written -> runningKeys.contains(ImageReference.key(written)))
        .orElse(running);
  }

  static Object labels(Map<?, ?> all) {
    Map<Object, Object> own = new TreeMap<>(all);
    own.keySet().removeAll(Set.of(Labels.STACK, Labels.STACK_IMAGE));
    return own;
  }

  /** Converts a line of {@code /etc/hosts} to entries of {@code extra_hosts}. */
  static Stream<String> hosts(Object line) {
    String[] words = line.toString().strip().split("\\s+", -1);
    return Stream.of(words).skip(1).map(name -> name + ":" + words[0]);
  }

  static String tmpfs(Object mount, boolean exec) {
    return text(mount, "Target")
        + (exec ? ":exec" : ":noexec")
        + (at(mount, "ReadOnly").isPresent() ? ",ro" : "")
        + at(mount, "TmpfsOptions.SizeBytes").map(",size=%s"::formatted).orElse("")
        + at(mount, "TmpfsOptions.Mode").map(",mode=0%o"::formatted).orElse("");
  }

  static String mode(Map<?, ?> mode) {
    String name = mode.keySet().iterator().next().toString();
    return name.replace("Job", "-job").toLowerCase(Locale.ROOT);
  }
}
