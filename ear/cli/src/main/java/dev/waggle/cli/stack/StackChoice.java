package dev.waggle.cli.stack;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.checkout.ComposeOptions;
import dev.waggle.cli.stack.checkout.Project;
import dev.waggle.compose.LoadedStack;
import dev.waggle.json.EngineJson;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.values.Environments;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options that name a deployed stack. By default it is the one that a deploy would write. */
public final class StackChoice {
  @Option(names = "--stack", paramLabel = "NAME")
  @Matches(regex = StackApi.NAME, expected = "a name from \"waggle stack ls\"")
  Optional<String> stack = Optional.empty();

  @Option(
      names = {"-c", "--file", "--compose-file"},
      paramLabel = "FILE")
  List<String> files = new ArrayList<>();

  @Option(names = "--env-file", paramLabel = "FILE")
  List<String> envFiles = new ArrayList<>();

  /** For run and exec it also has variables, until they take them out. */
  @Option(names = "--env", paramLabel = "NAME", descriptionKey = "environment")
  public List<String> env = new ArrayList<>();

  private Optional<Project> project = Optional.empty();

  /** Kept, because it costs a load of the project. */
  private Optional<String> chosen = Optional.empty();

  /** Always the same, because a file from a pipe can be read only once. */
  public Project project(Invocation call) {
    if (project.isEmpty()) {
      project = Optional.of(newProject(call, List.of()));
    }
    return project.orElseThrow();
  }

  private Project newProject(Invocation call, List<String> profiles) {
    ComposeOptions options = new ComposeOptions();
    options.files = files;
    options.envFiles = envFiles;
    options.profiles = profiles;
    options.environment = environment();
    return new Project(options, call.caller(), call.terminal().in());
  }

  public Optional<String> environment() {
    Failure.require(env.size() < 2, "give --env only one environment");
    Failure.require(
        env.stream().allMatch(name -> name.matches(Environments.NAME)),
        "--env needs " + Environments.EXPECTED);
    return env.stream().findFirst();
  }

  public String name(Invocation call, StackApi api) {
    if (chosen.isEmpty()) {
      chosen = Optional.of(checked(stack.orElseGet(() -> nameOfProject(call)), api));
    }
    return chosen.orElseThrow();
  }

  /** A name that was copied from {@code .env} must not lead {@code --env} to production. */
  private String checked(String name, StackApi api) {
    environment()
        .filter(given -> !name.endsWith("-" + given))
        .ifPresent(given -> {
          KeptNames kept =
              api.defaults(name)
                  .kept()
                  .orElseThrow(() ->
                      new Failure(
                          "the leader runs Waggle 0.6, which has no environments: give --stack in place of --env"));
          kept.mismatch(name, given)
              .ifPresent(text -> {
                throw new Failure(text);
              });
        });
    return name;
  }

  /** False if {@code --stack} names another stack than the files do. */
  public boolean isOfProject(Invocation call) {
    return stack.isEmpty() || nameOf(load(call), call).equals(stack);
  }

  /** The services of the project's files; none if these are missing or have errors. */
  List<ServiceSpec> declared(Invocation call) {
    try {
      LoadedStack loaded = newProject(call, List.of("*")).load(stack, Dialect.COMPOSE);
      return loaded.isRefused() ? List.of() : loaded.specs().services();
    } catch (Failure _) {
      return List.of();
    }
  }

  /** For a command that also takes the name as an argument. */
  public String name(Invocation call, StackApi api, Optional<String> argument) {
    return argument.map(name -> checked(name, api)).orElseGet(() -> name(call, api));
  }

  /** Returns the stack of the project in this directory, if there is one. */
  public static Optional<String> ofProject(Invocation call) {
    try {
      return nameOf(new StackChoice().load(call), call);
    } catch (InvalidPathException _) {
      return Optional.empty(); // explain runs in the user's locale, and needs no project
    }
  }

  /** Returns the stack of the project's environment. */
  public static String ofEnvironment(Invocation call, String environment) {
    StackChoice choice = new StackChoice();
    choice.env.add(environment);
    return choice.nameOfProject(call);
  }

  /** Resolves a short name in the project's directory. A service of just that name comes first. */
  public static String fullName(
      Invocation call, Connection swarm, String service, Optional<String> environment) {
    if (environment.isPresent()) {
      String stack = ofEnvironment(call, environment.get());
      return stack + "_" + StackName.shortName(stack, service);
    }
    return ofProject(call)
        .map(stack -> stack + "_" + service)
        .filter(full -> exists(swarm, full) && !exists(swarm, service))
        .orElse(service);
  }

  /** Compares the name, because the route also takes the start of an id, such as "db". */
  static boolean exists(Connection swarm, String service) {
    return swarm
        .tryGet("/services/" + service, Connection.TIMEOUT)
        .filter(json -> EngineJson.api().fromJson(json, Service.class).name().equals(service))
        .isPresent();
  }

  private String nameOfProject(Invocation call) {
    LoadedStack loaded = load(call);
    Optional<String> name = nameOf(loaded, call);
    if (name.isEmpty()) {
      call.terminal().printErr(loaded.notes());
      throw Failure.usage(
          "cannot tell the stack: correct the error, run this in the project's directory, or give --stack NAME");
    }
    return name.get();
  }

  private LoadedStack load(Invocation call) {
    return project(call).load(Optional.empty(), Dialect.COMPOSE);
  }

  private static Optional<String> nameOf(LoadedStack loaded, Invocation call) {
    // A file that was not read may have named another stack. The environment overrides all files.
    boolean inDoubt =
        !loaded.name().equals(call.caller().environment().get("COMPOSE_PROJECT_NAME"))
            && loaded.notes().stream()
                .anyMatch(note -> note.isError() && note.key().matches("|name"));
    return Optional.of(loaded.name()).filter(name -> !inDoubt && name.matches(StackApi.PATH_SAFE));
  }

  /** Returns the services with these short or full names, or all of them for no name. */
  public List<Service> services(Invocation call, StackApi api, List<String> names) {
    String name = name(call, api);
    if (api.status(name).isEmpty()) {
      throw new Failure(
          "there is no stack %s: deploy it, or give --stack a name from \"waggle stack ls\""
              .formatted(name));
    }
    Map<String, Service> all = new TreeMap<>();
    api.servicesOf(name).forEach(service -> all.put(shortName(service), service));
    Set<Service> found = new LinkedHashSet<>();
    for (String wanted : names.isEmpty() ? all.keySet() : names) {
      Service service = all.getOrDefault(wanted, all.get(StackName.shortName(name, wanted)));
      if (service == null) {
        throw new Failure(
            "stack %s has no service %s: use one of %s, or deploy it first (with its --profile)"
                .formatted(name, wanted, String.join(", ", all.keySet())));
      }
      found.add(service);
    }
    return List.copyOf(found);
  }

  public static String shortName(Service service) {
    return StackName.shortName(service.stack().orElse(""), service.name());
  }
}
