package dev.waggle.cli.stack.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.command.Tty;
import dev.waggle.cli.stack.Deployment;
import dev.waggle.cli.stack.OnFailure;
import dev.waggle.cli.stack.RolloutOptions;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.cli.stack.StackCommand;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueRow;
import dev.waggle.model.values.ValuesRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change a stack's values, and deploy the services that use them. */
public abstract class EnvChange extends StackCommand.WithLogins {
  @Mixin final StackChoice choice = new StackChoice();
  @Mixin final RolloutOptions rollout = new RolloutOptions();

  @Mixin final OnFailure onFailure = new OnFailure();

  @Option(names = "--pending")
  boolean pending;

  abstract List<Assignment> orders(Invocation call, StackApi api);

  @Override
  protected int run(Invocation call, StackApi api) {
    onFailure.check(rollout);
    List<Assignment> orders = orders(call, api);
    String names = String.join(" ", orders.stream().map(Assignment::name).toList());
    String verb =
        (this instanceof Unset ? "env unset " : "env set ") + (pending ? "--pending " : "");
    Checkout checkout =
        new Checkout(Optional.empty(), List.of(), false, choice.environment().orElse(""));
    return new Deployment(
            choice.name(call, api), rollout, api, call.terminal(), registryAuth.logins(call))
        .setValues(
            ValuesRequest.of(orders)
                .withCheckout(Optional.of(checkout))
                .withMessage(rollout.message.orElse(verb + names)),
            onFailure);
  }

  private static List<Assignment> withoutValues(List<String> names, Assignment.Verb verb) {
    Failure.require(
        names.stream().noneMatch(name -> name.contains("=")), "give only names, without values");
    return names.stream().map(name -> new Assignment(name, verb, Optional.empty())).toList();
  }

  @Command(name = "stack env unset")
  public static final class Unset extends EnvChange {
    @Parameters(arity = "1..*", paramLabel = "NAME")
    List<String> names = new ArrayList<>();

    @Override
    List<Assignment> orders(Invocation call, StackApi api) {
      return withoutValues(names, pending ? Assignment.Verb.DISCARD : Assignment.Verb.UNSET);
    }
  }

  @Command(name = "stack env set")
  public static final class Assign extends EnvChange {
    /** Above what a stack can store, so that long input is refused, not truncated. */
    private static final int MAX_INPUT = 2 << 20;

    /** A terminal drops the rest of a longer line. */
    private static final int MAX_TYPED = 4094;

    @Parameters(arity = "0..*", paramLabel = "NAME[=VALUE]")
    List<String> words = new ArrayList<>();

    @Option(names = "--empty", paramLabel = "NAME")
    List<String> empty = new ArrayList<>();

    @Override
    List<Assignment> orders(Invocation call, StackApi api) {
      Failure.require(!words.isEmpty() || !empty.isEmpty(), "name a value, as NAME or NAME=VALUE");
      if (pending) {
        Failure.require(empty.isEmpty(), "use only one of --pending and --empty");
        return withoutValues(words, Assignment.Verb.ACCEPT);
      }
      boolean asks = call.terminal().interactive() || isAtKeyboard(call);
      Failure.require(
          asks || words.stream().filter(word -> !word.contains("=")).count() < 2,
          "only one value can come from standard input: write the others as NAME=VALUE");
      List<ValueKey> keys = api.values(choice.name(call, api)).stream().map(ValueRow::key).toList();
      List<Assignment> orders = new ArrayList<>();
      for (String word : words) {
        String[] parts = word.split("=", 2);
        String name = isNewFile(parts[0], keys, call) ? "./" + parts[0] : parts[0];
        boolean isFile =
            keys.contains(ValueKey.wholeFile(name)) || (name.contains("/") && !name.contains(":"));
        byte[] value =
            parts.length == 2
                ? parts[1].getBytes(UTF_8)
                : asks ? ask(name, call) : read(call, isFile);
        if (withoutNewline(value).length == 0) {
          throw new Failure(
              "%s is empty, as CI makes a missing secret, so nothing was changed. To empty it, use --empty %1$s"
                  .formatted(name));
        }
        orders.add(new Assignment(name, Assignment.Verb.SET, Optional.of(Payload.owning(value))));
      }
      withoutValues(empty, Assignment.Verb.SET)
          .forEach(one -> orders.add(Assignment.set(one.name(), "")));
      return orders;
    }

    /** As a variable, {@code tls.key} would become a line of {@code .env}. */
    private boolean isNewFile(String name, List<ValueKey> keys, Invocation call) {
      return name.matches("[\\w-]*\\.[\\w.-]+")
          && keys.stream().noneMatch(key -> name.equals(key.file()) || name.equals(key.name()))
          && Files.isRegularFile(choice.project(call).onDisk(name));
    }

    /** Also if the output goes to a pipe. */
    private static boolean isAtKeyboard(Invocation call) {
      return call.settings().containsKey("stdin") && call.caller().setting("CI").isEmpty();
    }

    private static byte[] read(Invocation call, boolean isFile) {
      if (call.settings().containsKey("stdin")) {
        return new byte[0]; // nobody types at a job's terminal
      }
      try {
        byte[] input = call.terminal().in().readNBytes(MAX_INPUT);
        if (input.length == MAX_INPUT) {
          throw new Failure("the input is too large for a value: put it into an image or a volume");
        }
        return isFile ? input : withoutNewline(input);
      } catch (IOException e) {
        throw Failure.of("cannot read standard input", e);
      }
    }

    private static byte[] withoutNewline(byte[] input) {
      int end = input.length;
      if (end > 0 && input[end - 1] == '\n') {
        end -= end > 1 && input[end - 2] == '\r' ? 2 : 1;
      }
      return Arrays.copyOf(input, end);
    }

    private static byte[] ask(String name, Invocation call) {
      Terminal terminal = call.terminal();
      Tty tty = new Tty();
      if (isAtKeyboard(call)) {
        Runtime.getRuntime().addShutdownHook(new Thread(tty::restore));
        tty.hideInput();
      }
      try {
        terminal.err().print("Value of " + Printable.line(name) + " (not shown): ");
        terminal.err().flush();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        InputStream in = terminal.in();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
          line.write(next);
        }
        // The other lines of a pasted key would answer the next question, or reach the shell.
        if (line.size() > MAX_TYPED || (isAtKeyboard(call) && in.available() > 0)) {
          in.readNBytes(in.available());
          throw new Failure(
              "a typed value has one short line, so nothing was changed: add <FILE to this command");
        }
        return line.toByteArray();
      } catch (IOException e) {
        throw Failure.of("cannot read the terminal", e);
      } finally {
        tty.restore();
        terminal.err().println();
      }
    }
  }
}
