package dev.waggle.cli;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Subcommand;
import dev.waggle.cli.stack.run.ContainerCommand;
import dev.waggle.model.meta.Spelling;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Parses a command's arguments with picocli, whose own errors would quote secret values. */
record Parser(CommandSpec model) {
  Subcommand parse(List<String> words) {
    boolean clusters = model.name().matches("stack (exec|run|logs)");
    if (clusters) {
      // As an option, "--" would begin a cluster: --use-aliases would be "-u se-aliases".
      model.remove(model.findOption("--"));
    }
    model
        .parser()
        .expandAtFiles(false)
        .overwrittenOptionsAllowed(true)
        .allowOptionsAsOptionParameters(true)
        .posixClusteredShortOptionsAllowed(clusters)
        .stopAtPositional(model.userObject() instanceof ContainerCommand)
        .unmatchedArgumentsAllowed(true)
        .endOfOptionsDelimiter(clusters ? "--" : "\0"); // others parse options after "--", too
    ParseResult result;
    try {
      result = model.commandLine().parseArgs(words.toArray(String[]::new));
    } catch (CommandLine.MissingParameterException e) {
      throw invalid(e.getMissing().getFirst());
    } catch (CommandLine.ParameterException e) {
      throw e.getArgSpec() == null
          ? Failure.usage("an option is invalid")
          : invalid(e.getArgSpec());
    }
    if (!result.unmatched().isEmpty()) {
      throw unexpected(result.unmatched().getFirst());
    }
    int foreign =
        model.userObject() instanceof ContainerCommand parsed ? parsed.command().size() : 0;
    for (ArgSpec argument : result.matchedArgs()) {
      if (argument.isPositional() && argument.paramLabel().equals("COMMAND")) {
        continue; // a container's command may have any words
      }
      for (String value : values(argument, words.subList(0, words.size() - foreign))) {
        if (argument.isPositional() && value.startsWith("-")) {
          throw unexpected(value);
        }
        if (!value.matches(form(argument).regex())) {
          throw invalid(argument);
        }
      }
    }
    return (Subcommand) model.userObject();
  }

  /** Returns the typed values. For a flag, picocli cannot tell --flag from --flag=true. */
  private static List<String> values(ArgSpec argument, List<String> words) {
    if (argument instanceof OptionSpec flag && flag.arity().max() == 0) {
      return words.stream()
          .map(word -> word.split("=", 2))
          .filter(parts -> parts.length == 2 && List.of(flag.names()).contains(parts[0]))
          .map(parts -> parts[1])
          .toList();
    }
    return argument.originalStringValues();
  }

  private record Form(String regex, String rule) {}

  private Form form(ArgSpec argument) {
    if (argument.userObject() instanceof Field field && field.isAnnotationPresent(Matches.class)) {
      Matches form = field.getAnnotation(Matches.class);
      return new Form(form.regex(), "needs " + form.expected());
    }
    boolean flag = argument.arity().max() == 0;
    // Stack commands accept --flag=false, because scripts for "docker stack" use it.
    if (flag && !model.name().startsWith("stack ")) {
      return new Form("(?!)", "takes no value");
    }
    String label = flag ? "true|false" : argument.paramLabel();
    return label.contains("|")
        ? new Form(label, "needs " + label)
        : new Form("(?s).+", "needs " + (argument.isOption() ? "a value" : label));
  }

  private Failure invalid(ArgSpec argument) {
    String subject = argument instanceof OptionSpec option ? option.longestName() : model.name();
    return Failure.usage(subject + " " + form(argument).rule());
  }

  private Failure unexpected(String word) {
    String name = word.split("=", 2)[0];
    // These commands do not echo the word, because it may be a passphrase.
    String detail = model.name().matches("backup|restore|rejoin") ? "" : ": " + name;
    if (!word.startsWith("-")) {
      String hint =
          composeAdvice(ComposeAdvice.ARGUMENT)
              .map(text -> "; " + text)
              .orElseGet(
                  () -> suggestion(model.name() + " " + word, Waggle.commandsIn(model.name())));
      return Failure.usage("unexpected argument" + detail + hint);
    }
    String advice =
        ((Subcommand) model.userObject())
            .alternatives().entrySet().stream()
                .filter(row -> name.matches(row.getKey()))
                .map(Map.Entry::getValue)
                .findAny()
                .or(() -> composeAdvice(name))
                .map(text -> "; " + text)
                .orElseGet(() -> suggestion(name, model.optionsMap().keySet()));
    return Failure.usage("unknown option" + detail + advice);
  }

  private Optional<String> composeAdvice(String option) {
    return model.name().startsWith("stack ")
        ? ComposeAdvice.load().ofOption(model.name(), option)
        : Optional.empty();
  }

  /** Returns ". Did you mean X?" if a candidate is similar, or else an empty string. */
  static String suggestion(String typed, Collection<String> candidates) {
    if (candidates.isEmpty() || typed.length() < 3) {
      return "";
    }
    String nearest = Spelling.nearest(typed, candidates);
    return candidates.stream()
        .filter(word -> word.startsWith(typed))
        .findFirst()
        .or(() -> Optional.of(nearest).filter(word -> Spelling.distance(typed, word) <= 2))
        .map(word -> ". Did you mean " + word + "?")
        .orElse("");
  }
}
