package dev.waggle.it.compat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Runs commands on the machines of one swarm and records their output. */
final class CommandRecorder {
  /** The slowest awaited step takes Docker less than a minute. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  /** The timeout of a command that must be refused, which takes only seconds. */
  private static final Duration SOON = Duration.ofMinutes(1);

  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Swarm swarm;
  private final Transcript transcript;
  private OutputNormalizer plain = new OutputNormalizer(Map.of());

  CommandRecorder(Swarm swarm, Transcript transcript) {
    this.swarm = swarm;
    this.transcript = transcript;
  }

  /** From now on these machines are recorded as swarm1, swarm2 and so on, in that order. */
  void nameMachines(List<Integer> machines) {
    Map<String, String> names = new HashMap<>();
    for (int host : machines) {
      String name = "swarm" + (machines.indexOf(host) + 1);
      names.put(swarm.hosts().name(host), name);
      names.put(swarm.hosts().address(host), "<address of " + name + ">");
    }
    plain = new OutputNormalizer(names);
  }

  Command.Answer docker(int host, String words) {
    return new Client(swarm.socket(host)).docker(words);
  }

  /** Runs a docker command and records every line of its answer. */
  Command.Answer run(String title, int host, String words) {
    return run(title, host, words, Views.TEXT);
  }

  Command.Answer run(String title, int host, String words, View view) {
    return write(title, "docker " + words, docker(host, words), view);
  }

  /** As {@link #run}, for a command that must not wait for anything: it fails after a minute. */
  void runWithShortTimeout(String title, int host, String words) {
    Client client = new Client(swarm.socket(host));
    write(title, "docker " + words, client.within(SOON).docker(words), Views.TEXT);
  }

  /** Runs a shell command and records every line of its answer. */
  void shell(String title, int host, String line) {
    write(title, line, new Client(swarm.socket(host)).shell(line), Views.TEXT);
  }

  /** Repeats a docker command until its table matches, and records that answer. */
  void await(String title, int host, String words, View view, Predicate<Table> wanted) {
    write(title, "docker " + words, awaitTable(title, host, words, wanted), view);
  }

  Command.Answer awaitTable(String what, int host, String words, Predicate<Table> wanted) {
    return repeat(
        what, host, words, answer -> answer.ok() && wanted.test(Table.of(answer.output())));
  }

  void awaitAnswer(String title, int host, String words, Predicate<Command.Answer> wanted) {
    write(title, "docker " + words, repeat(title, host, words, wanted), Views.TEXT);
  }

  /** Waits until the engines of these machines have no container, not even one that has ended. */
  void awaitQuiet(String what, List<Integer> machines) {
    for (int host : machines) {
      repeat(what, host, "ps -aq", answer -> answer.ok() && answer.output().isBlank());
    }
    note(what, true);
  }

  /** Records an observation that is not the output of a command. */
  void note(String title, boolean holds) {
    Command.Answer none = new Command.Answer(0, "", "", Duration.ZERO);
    transcript.add(title, "(seen on the machines)", none, List.of(String.valueOf(holds)));
  }

  private Command.Answer repeat(
      String what, int host, String words, Predicate<Command.Answer> wanted) {
    AtomicReference<Command.Answer> last = new AtomicReference<>();
    try {
      Awaitility.await(what)
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(PAUSE)
          .until(() -> {
            last.set(docker(host, words));
            return wanted.test(last.get());
          });
      return last.get();
    } catch (ConditionTimeoutException e) {
      String where = swarm.hosts().name(host);
      throw new AssertionError(
          "%s: waited in vain; docker %s on %s says%n%s".formatted(what, words, where, last), e);
    }
  }

  private Command.Answer write(String title, String command, Command.Answer answer, View view) {
    transcript.add(title, plain.text(command), answer, view.of(answer, plain::text));
    return answer;
  }
}
