package dev.waggle.it.golden;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** Runs the steps of a {@link Walk} on a swarm, also after a failure, and writes a transcript. */
final class Replay {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private record Begun(JsonNode expected, Clients.Running call) {}

  private final Swarm swarm;
  private final Clients clients;
  private final long seed;
  private final Transcript transcript;
  private final Predicate<Transcript.Pair> accepted;
  private final Disguise disguise;
  private final Machines machines;
  private final Path work;
  private final List<UnaryOperator<JsonNode>> changes = new ArrayList<>();
  private final Map<String, Begun> begun = new HashMap<>();
  private String used = "rec1";

  /** Creates a replay. A REPEAT step repeats its call until {@code accepted} is true. */
  Replay(
      Swarm swarm,
      Clients clients,
      long seed,
      Transcript transcript,
      Predicate<Transcript.Pair> accepted)
      throws IOException {
    this.swarm = swarm;
    this.clients = clients;
    this.seed = seed;
    this.transcript = transcript;
    this.accepted = accepted;
    this.disguise = new Disguise(seed);
    this.machines = new Machines(swarm.hosts());
    this.work = Files.createDirectories(transcript.directory().resolve("work")).toRealPath();
  }

  /** Starts the machines, plays, and removes them. */
  void play(List<Walk.Step> steps) throws IOException {
    try {
      swarm.start(Machines.COUNT);
      for (Walk.Step step : steps) {
        try {
          take(step);
        } catch (IOException | RuntimeException | AssertionError e) {
          transcript.addFailure("walk, line " + step.line() + ": " + step.text() + "\n" + e);
        }
      }
    } finally {
      try {
        swarm.keepLogs(Machines.COUNT, transcript.directory().resolve("logs"));
      } finally {
        swarm.stop();
      }
    }
  }

  private void take(Walk.Step step) throws IOException {
    switch (step.verb()) {
      case PLAY, REPEAT, START, INTERRUPT -> {
        try {
          for (String name : step.calls()) {
            call(step, name);
          }
        } finally {
          changes.clear();
        }
      }
      case RUN, ALWAYS, INSTEAD -> shell(step.text());
      case AWAIT -> eventually().untilAsserted(() -> shell(step.text()));
      case LET -> {
        String value = Matcher.quoteReplacement(shell(step.rest()));
        replace(step.firstWord(), _ -> value);
      }
      case ID -> {
        String id = shell(step.rest());
        replace(
            step.firstWord().substring(0, 5) + "[a-z0-9]{0,20}",
            found -> id.substring(0, found.group().length()));
      }
      case COUNT -> {
        int[] numbers = Stream.of(step.text().split("[ -]")).mapToInt(Integer::parseInt).toArray();
        changes.add(call -> disguise.replicas(call, numbers[0], numbers[1], numbers[2]));
      }
      case USE -> used = step.text();
      case LEADER -> machines.swap(step.text(), machines.recorded(shell("leader")));
      case OFF -> swarm.powerOff(machines.host(step.text()));
      case BOOT -> swarm.powerOn(machines.host(step.text()));
    }
  }

  private void call(Walk.Step step, String name) throws IOException {
    switch (step.verb()) {
      case START -> {
        begun.put(name, begin(name));
        awaitText(name, "(?s)HTTP/1.1 .*HTTP/1.1 "); // the first answer is the ping's
      }
      case INTERRUPT -> {
        try {
          awaitText(name, step.rest());
        } finally {
          begun.get(name).call().interrupt();
          finish(name, begun.remove(name));
        }
      }
      case REPEAT -> {
        try {
          eventually().until(() -> accepted.test(finish(name, begin(name))));
        } catch (ConditionTimeoutException _) {
          transcript.addFailure(name + " did not become what was recorded");
        }
      }
      default -> {
        if (wasOvertaken(finish(name, begin(name)))) {
          finish(name, begin(name));
        }
      }
    }
  }

  /** A rolling update can end between a client's read and its write, which then changes nothing. */
  private static boolean wasOvertaken(Transcript.Pair pair) {
    String refusal = "update out of sequence";
    return pair.waggle().toString().contains(refusal)
        && !pair.docker().toString().contains(refusal);
  }

  private void awaitText(String name, String regex) {
    eventually().until(() -> begun.get(name).call().reached(Pattern.compile(regex)));
  }

  private void replace(String regex, Function<MatchResult, String> by) {
    Pattern pattern = Pattern.compile(regex);
    changes.add(call -> Calls.rewritten(call, text -> pattern.matcher(text).replaceAll(by)));
  }

  private Begun begin(String name) throws IOException {
    JsonNode expected = Calls.rewritten(Calls.recorded(name), disguise::words);
    for (UnaryOperator<JsonNode> change : changes) {
      expected = change.apply(expected);
    }
    Path socket = swarm.socket(machines.host(expected.get("on_host").asText()));
    return new Begun(
        expected, clients.start(Calls.rewritten(expected, machines::real), socket, work));
  }

  private Transcript.Pair finish(String name, Begun call) throws IOException {
    JsonNode played =
        Calls.rewritten(
            call.call().result(),
            text -> machines.recorded(text.replace(work.toString(), "files/stack")));
    Transcript.Pair pair = new Transcript.Pair(name, seed, call.expected(), played);
    transcript.add(pair);
    return pair;
  }

  /** Runs a shell command, asserts success and returns its output. */
  private String shell(String line) {
    Map<String, String> environment = new HashMap<>();
    for (int host = 1; host <= Machines.COUNT; host++) {
      environment.put("SOCKET_" + swarm.hosts().name(host), swarm.socket(host).toString());
    }
    environment.put("DOCKER_HOST", "unix://" + swarm.socket(machines.host(used)));
    environment.put("DOCKER_API_VERSION", "1.41");
    String script = "set -eo pipefail; . \"$0\"; cd \"$1\"; " + machines.real(disguise.words(line));
    String prelude = Walk.RESOURCES.resolve("prelude.sh").toString();
    return new Command(List.of("bash", "-c", script, prelude, work.toString()), environment)
        .run()
        .required()
        .strip();
  }

  private static ConditionFactory eventually() {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(400))
        .atMost(TIMEOUT);
  }
}
