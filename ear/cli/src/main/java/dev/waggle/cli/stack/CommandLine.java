package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.model.policy.GoDuration;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The words after {@code waggle stack}, checked. */
final class CommandLine {
  /** What people have in their scripts for Docker's tools, and what to do here. */
  private static final Map<String, String> INSTEAD =
      Map.of(
          "--with-registry-auth",
              "leave it out, and store the login once: echo USER:TOKEN | docker secret create"
                  + " -l dev.waggle.registry=HOST login -",
          "--orchestrator", "leave it out",
          "--skip-interpolation", "write $$ for a dollar sign that is no variable",
          "--dry-run", "use waggle stack plan",
          "--context", "set DOCKER_CONTEXT",
          "-H|--host", "set DOCKER_HOST",
          "--tls.*", "set DOCKER_TLS_VERIFY and DOCKER_CERT_PATH",
          "-p|--project-name", "give the stack's name as the last argument",
          "--remove-orphans", "use --prune");

  final String verb;
  final Duration timeout;
  private final Map<Option, List<String>> options = new EnumMap<>(Option.class);
  private final List<String> arguments = new ArrayList<>();

  CommandLine(List<String> words) throws Failure {
    Deque<String> rest = new ArrayDeque<>(words);
    verb = verb(rest.isEmpty() ? "" : rest.pop());
    while (!rest.isEmpty()) {
      String word = rest.pop();
      if (!word.startsWith("-")) {
        arguments.add(word);
      } else if (!word.equals("--")) {
        option(word, rest);
      }
    }
    timeout =
        GoDuration.parse(value(Option.TIMEOUT).orElse("10m"))
            .filter(time -> !time.isZero() && time.toDays() < 365)
            .orElseThrow(() -> usage("--timeout needs a duration, like 90s or 10m"));
    checkArguments();
    if (has(Option.DETACH) && has(Option.ROLLBACK_ON_FAILURE)) {
      throw usage("--rollback-on-failure must follow the rollout: leave out --detach");
    }
    if (!verb.equals("config") && all(Option.FORMAT).contains("yaml")) {
      throw usage("--format needs text|json");
    }
  }

  private static String verb(String word) throws Failure {
    if (word.matches("ls|list|ps|services|rm|remove|down")) {
      throw usage("use \"docker stack " + word + "\": it works on these stacks, too");
    }
    if (!word.matches(Option.ALL.replace(' ', '|'))) {
      throw usage("stack needs one of " + Option.ALL.replace(" ", ", "));
    }
    return word;
  }

  private void option(String word, Deque<String> rest) throws Failure {
    String[] parts = word.split("=", 2);
    String name = parts[0];
    Option option =
        Stream.of(Option.values())
            .filter(one -> one.isNamed(name) && one.verbs.contains(verb))
            .findFirst()
            .orElseThrow(() -> unknown(name));
    String value =
        parts.length > 1 ? parts[1] : option.form.equals(Option.FLAG) ? "true" : rest.poll();
    if (value == null || !option.takes(value)) {
      throw usage(name + " needs " + (option.form.contains("|") ? option.form : "a value"));
    }
    options.computeIfAbsent(option, any -> new ArrayList<>()).add(value);
  }

  private Failure unknown(String name) {
    String advice =
        INSTEAD.entrySet().stream()
            .filter(row -> name.matches(row.getKey()))
            .map(row -> ": " + row.getValue())
            .findAny()
            .orElse("");
    return usage("stack " + verb + " has no option " + name + advice);
  }

  private void checkArguments() throws Failure {
    int most = verb.equals("rollback") ? 2 : 1;
    if (arguments.size() > most) {
      throw usage("unexpected argument: " + arguments.get(most));
    }
    if (arguments.isEmpty() && !Option.COMPOSE_FILE.verbs.contains(verb)) {
      throw usage("stack " + verb + " needs a name from \"docker stack ls\"");
    }
    if (name().filter(name -> !isName(name) || name.matches(".*\\.ya?ml")).isPresent()) {
      throw usage(
          "\"" + arguments.get(0) + "\" is not a stack's name, like shop; a file follows -c");
    }
    if (arguments.size() > 1 && !arguments.get(1).matches("[1-9]\\d{0,17}")) {
      throw usage(arguments.get(1) + " is not a revision from \"waggle stack history\"");
    }
  }

  /** Whether it is safe in a request's path. */
  static boolean isName(String text) {
    return text.matches("\\w[\\w.-]*");
  }

  static Failure usage(String line) {
    return new Failure(Exit.USAGE, line + " (see: waggle help stack)");
  }

  Optional<String> name() {
    return arguments.stream().findFirst();
  }

  Optional<Long> revision() {
    return arguments.stream().skip(1).findFirst().map(Long::valueOf);
  }

  List<String> all(Option option) {
    return options.getOrDefault(option, List.of());
  }

  Optional<String> value(Option option) {
    return all(option).stream().reduce((earlier, later) -> later);
  }

  boolean has(Option flag) {
    return value(flag).orElse("").equals("true");
  }

  boolean wantsJson() {
    return value(Option.FORMAT).orElse("").equals("json");
  }
}
