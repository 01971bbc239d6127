package dev.waggle.compose.convert;

import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.stack.Dialect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a service's container spec, except image, mounts and files. Lists have Docker's order.
 */
record Containers(Conversion stack) {
  private static final long START_PERIOD = Duration.ofSeconds(60).toNanos();
  private static final long ENGINE_START_INTERVAL = Duration.ofSeconds(5).toNanos();

  Body of(Value service) {
    noteTraefikLabels(service);
    List<String> added = capabilities(service.get("cap_add"));
    Set<String> dropped = new TreeSet<>(capabilities(service.get("cap_drop")));
    added.forEach(dropped::remove);
    List<String> entrypoint = words(service.get("entrypoint"));
    if (entrypoint.isEmpty() && service.get("entrypoint").isPresent() && !stack.isDocker()) {
      // One empty word tells the engine to drop the image's entrypoint.
      entrypoint = List.of("");
    } else if (entrypoint.isEmpty()) {
      stack.warnNoEffect(
          service.get("entrypoint"), "in a swarm if it is empty: move the command here");
    }
    Body credentials = service.get("credential_spec").body();
    Map<String, String> credentialSpec =
        Map.of(
            "Config",
            "",
            "File",
            credentials.text("File"),
            "Registry",
            credentials.text("Registry"));
    boolean hasDns = service.get("dns").or(service.get("dns_search")).isPresent();
    return service
        .body()
        .put("Labels", stack.labels(service))
        .put("Command", entrypoint)
        .put("Args", words(service.get("command")))
        .put("Env", mapEntries(service.get("environment"), Containers::variable).sorted().toList())
        .put("DNSConfig", hasDns ? new Body() : null)
        .put("Hosts", hosts(service.get("extra_hosts")))
        .put("Healthcheck", health(service))
        .put("Ulimits", mapEntries(service.get("ulimits"), Containers::ulimit).toList())
        .put("CapabilityAdd", added)
        .put("CapabilityDrop", List.copyOf(dropped))
        .put("Privileges.NoNewPrivileges", false)
        .put("Privileges.CredentialSpec", credentials.isEmpty() ? null : credentialSpec);
  }

  private List<String> words(Value command) {
    if (command.scalar() == null) {
      return command.texts();
    }
    CommandWords words = new CommandWords(command.text(), stack.project.dialect());
    if (words.isMalformed()) {
      stack.error(command, "has an open quote or a stray bracket: close it, or write a list");
    } else if (words.isTruncated()) {
      stack.warning(command, "ends at the first ; & | < or >, as in Compose: use sh -c '...'");
    } else if (stack.isDocker()
        && !words.all().equals(new CommandWords(command.text(), Dialect.COMPOSE).all())) {
      stack.warning(
          command, "Compose splits it into other words: write a list, or use sh -c '...'");
    }
    stack.countSize(command.node(), 32L * words.all().size());
    return words.all();
  }

  private static String variable(String name, Value value) {
    return value.isPresent() ? name + "=" + value.text() : name;
  }

  private static Body ulimit(String name, Value limit) {
    Object both = limit.scalar();
    return limit.body().put("Name", name).put("Soft", both).put("Hard", both);
  }

  private static List<String> capabilities(Value list) {
    Set<String> names = new TreeSet<>();
    for (String text : list.texts()) {
      String name = text.strip().toUpperCase(Locale.ROOT);
      names.add(name.startsWith("CAP_") ? name : "CAP_" + name);
    }
    names.remove("CAP_RESET");
    return names.contains("CAP_ALL") ? List.of("ALL") : List.copyOf(names);
  }

  /** Returns the lines for {@code /etc/hosts}. */
  List<String> hosts(Value hosts) {
    List<String> lines = new ArrayList<>();
    for (var host : hosts.entries().entrySet()) {
      for (Value address : host.getValue().items()) {
        stack.countSize(address.node(), host.getKey());
        lines.add(host.getKey() + ":" + address.text());
      }
    }
    Collections.sort(lines);
    for (Value item : hosts.items()) {
      String line = item.text().replaceFirst("=", ":");
      if (line.contains(":")) {
        lines.add(line);
      } else {
        stack.warnNoEffect(item, "without an address: write NAME=ADDRESS");
      }
    }
    return lines.stream()
        .map(line -> line.split(":", 2))
        .map(parts -> parts[1].replaceFirst("^\\[(.+)]$", "$1") + " " + parts[0])
        .toList();
  }

  private @Nullable Body health(Value service) {
    Value check = service.get("healthcheck");
    if (check.get("disable").is(true)) {
      return Body.of("Test", List.of("NONE"));
    }
    Value test = check.get("test");
    List<String> words = test.scalar() == null ? test.texts() : List.of("CMD-SHELL", test.text());
    if (!words.isEmpty() && !List.of("CMD", "CMD-SHELL", "NONE").contains(words.getFirst())) {
      stack.warnNoEffect(test, "unless the list starts with CMD, CMD-SHELL or NONE: put CMD first");
    }
    Body body = check.body().put("Test", words);
    // With update_config the file was written for a swarm, and a bad release must fail in its time.
    if (!stack.isDocker() && words.size() > 1 && !service.get("deploy.update_config").isPresent()) {
      body.merge(defaultStartPeriod(check));
    }
    return check.isPresent() ? body : null;
  }

  /**
   * Compose never kills an unhealthy container, but a swarm does, even in a database's first start.
   * A check that allows a minute anyway stays as it is, and keeps its early checks.
   */
  private static Body defaultStartPeriod(Value check) {
    long interval = positive(check.get("interval"), Healthcheck.DEFAULT_INTERVAL.toNanos());
    if (check.get("start_period").isPresent()
        || (double) interval * positive(check.get("retries"), 3) >= START_PERIOD) {
      return new Body();
    }
    boolean wouldSlowDown =
        interval < ENGINE_START_INTERVAL && !check.get("start_interval").isPresent();
    return Body.of("StartPeriod", START_PERIOD)
        .put("StartInterval", wouldSlowDown ? interval : null);
  }

  private static long positive(Value value, long otherwise) {
    return value.scalar() instanceof Long number && number > 0 ? number : otherwise;
  }

  private void noteTraefikLabels(Value service) {
    if (hasTraefikLabels(service) && !hasTraefikLabels(service.get("deploy"))) {
      stack.info(
          service.get("labels"),
          "Traefik's docker provider sees only its own node: move traefik.* to deploy.labels, with traefik.http.services.NAME.loadbalancer.server.port, and run Traefik on a manager with --providers.swarm");
    }
  }

  private static boolean hasTraefikLabels(Value owner) {
    return owner.get("labels").entries().keySet().stream()
        .anyMatch(key -> key.startsWith("traefik."));
  }

  private static <T> Stream<T> mapEntries(Value mapping, BiFunction<String, Value, T> convert) {
    return mapping.entries().entrySet().stream().map(e -> convert.apply(e.getKey(), e.getValue()));
  }
}
