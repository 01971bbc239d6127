package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stop}, {@code start} and {@code restart}. Each returns when it has happened. */
public abstract class SwitchCommand extends StackCommand.WithTimeout {
  @Mixin final StackChoice stack = new StackChoice();

  @Parameters(arity = "0..*", paramLabel = "SERVICE")
  List<String> names = new ArrayList<>();

  abstract int run(Switches switches, List<Service> services);

  @Override
  protected int run(Invocation call, StackApi api) {
    List<Service> services = stack.services(call, api, names);
    List<String> consents = beforeRun(call.terminal(), services);
    return run(new Switches(stack.name(call, api), api, call.terminal(), consents), services);
  }

  /** Returns the consents to send. */
  List<String> beforeRun(Terminal terminal, List<Service> services) {
    return List.of();
  }

  List<String> named(List<Service> services) {
    return names.isEmpty() ? List.of() : services.stream().map(Service::name).toList();
  }

  /** A command that ends tasks. */
  abstract static class Ending extends SwitchCommand {
    private static final Note FILES_ARE_LOST =
        Note.info(
            "files outside volumes are lost: unlike in Compose, each start is a new container");

    @Option(names = "--use-data", paramLabel = "NAMES", descriptionKey = "lose-files")
    List<String> useData = new ArrayList<>();

    @Override
    List<String> beforeRun(Terminal terminal, List<Service> services) {
      if (services.stream().anyMatch(Ending::mayHaveOwnFiles)) {
        terminal.printErr(List.of(FILES_ARE_LOST));
      }
      return useData;
    }

    /** A stopped service has lost them already, and nobody expects a job to keep any. */
    private static boolean mayHaveOwnFiles(Service service) {
      ServiceSpec spec = service.spec();
      return !spec.isJob()
          && !Stopped.is(spec)
          && !spec.isScaledToZero()
          && !spec.taskTemplateOrEmpty().containerOrEmpty().readOnly().orElse(false);
    }
  }

  @Command(name = "stack stop")
  public static final class Stop extends Ending {
    @Override
    int run(Switches switches, List<Service> services) {
      return switches.stop(services);
    }
  }

  @Command(name = "stack start")
  public static final class Start extends SwitchCommand {
    @Override
    int run(Switches switches, List<Service> services) {
      return switches.start("start", named(services));
    }
  }

  @Command(name = "stack restart")
  public static final class Restart extends Ending {
    @Override
    int run(Switches switches, List<Service> services) {
      return switches.start("restart", named(services));
    }
  }
}
