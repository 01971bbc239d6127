package dev.waggle.compose.project;

import static dev.waggle.compose.project.LoadContext.NO_POSITION;

import dev.waggle.compose.project.Inputs.Need;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.ValueUse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a project's files, name and profiles, and builds the {@link Project}. Single-use. */
public final class ProjectLoader implements Project.Reader {
  private static final int MAX_SERVICES = 200;

  private final StackSource request;
  private final LoadContext context;
  private final Assembly assembly;
  private final Variables variables;
  private final List<Node> inactive = new ArrayList<>();
  private final List<Node> leftOut = new ArrayList<>();
  private final Map<String, List<String>> enabling = new HashMap<>();
  private List<String> files = List.of();
  private String name = "";

  public ProjectLoader(StackSource request, Dialect dialect, Inputs inputs, Notes notes) {
    this.request = request;
    context = new LoadContext(dialect, inputs, notes);
    assembly = new Assembly(context);
    variables = new Variables(context, inputs::variable);
  }

  /**
   * Loads the project. Returns empty if a Compose file could not be read.
   *
   * @throws LoadException also from the project's reader
   */
  public Optional<Project> load(Optional<String> givenName) {
    String directory = chooseFiles();
    List<Node> documents = new ArrayList<>();
    files.forEach(file -> documents.addAll(context.yaml(NO_POSITION, file)));
    name = givenName.orElseGet(() -> defaultName(documents, directory));
    variables.setStackName(name);
    Scope scope = new Scope(context, directory, variables);
    Node root = assembly.merge(documents, scope, context.dialect);
    if (context.usage.incomplete) {
      return Optional.empty();
    }
    Optional<String> fault = StackName.fault(name);
    if (fault.isPresent()) {
      throw new LoadException(NO_POSITION, fault.get());
    }
    root.put("services", root.get("services").orElseGet(() -> Node.at(files.getFirst(), 0)));
    Set<String> active =
        new HashSet<>(
            request.profiles().isEmpty()
                ? splitVariable("COMPOSE_PROFILES", ",")
                : request.profiles());
    new BackupKeys(assembly, scope, name, root, service -> isActive(service, active)).expand();
    Set<Node> unused = payloadsInUse(root);
    finishServices(root, root.get("services").orElseThrow(), active);
    if (!context.isDocker()) {
      unused.removeAll(payloadsInUse(root));
      unused.forEach(Node::detach);
    }
    return Optional.of(
        new Project(
            name,
            context.dialect,
            request.directory(),
            root,
            context.notes,
            this,
            inactive,
            leftOut));
  }

  /** Returns the variables that the project's env files define. */
  public Map<String, String> fileVariables() {
    chooseFiles();
    return variables.ofFiles();
  }

  /** Reads the env files, which may choose the Compose files. Returns the first one's directory. */
  private String chooseFiles() {
    // Only the request's size limits these values, so charge them to the budget.
    request.directory().ifPresent(this::normalize);
    context.budget.spend(NO_POSITION, request.profiles().size(), 0);
    request.envFiles().forEach(file -> variables.read(NO_POSITION, normalize(file), Need.REQUIRED));
    readDotEnv(".");
    files = findFiles().stream().map(this::normalize).toList();
    String directory = ProjectPaths.parent(files.getFirst());
    if (!directory.equals(".")) {
      readDotEnv(directory);
    }
    return directory;
  }

  /** The stack's name; empty if the load ended before it was known. */
  public String name() {
    return name;
  }

  /** The services that have no active profile, by their names in the swarm. */
  public List<String> inactiveServices() {
    return inactive.stream().map(service -> name + "_" + service.name()).toList();
  }

  /** The active profiles, together with the service's own if it has no active one. */
  public List<String> profilesFor(String service) {
    return enabling.getOrDefault(service, request.profiles());
  }

  public Map<Input, Set<ValueUse>> uses() {
    return context.usage.uses();
  }

  /** Returns the inputs that a stack revision stores. */
  public KeptSource keptSource(
      Map<String, Payload> contents, Map<String, String> values, List<PayloadOrigin> supplies) {
    return context.usage.keptSource(
        request.withCompose(files).withFiles(contents).withVariables(values), supplies);
  }

  @Override
  public Optional<Payload> file(Node path, int maxBytes, boolean secret) {
    context.usage.file(path.text(), secret ? ValueUse.SECRET : ValueUse.FREE);
    return context.inputs.file(
        path, path.text(), maxBytes, Need.REQUIRED, secret ? FileRole.SECRET : FileRole.PLAIN);
  }

  @Override
  public Optional<String> variable(Node name, boolean secret) {
    Variables scope = assembly.variablesOf(name);
    Optional<String> value = scope.get(name.text(), secret ? ValueUse.SECRET : ValueUse.FREE);
    if (value.isPresent()) {

      context
          .usage
          .suppliedValues
          .computeIfAbsent(name.text(), _ -> new HashSet<>())
          .add(value.get());
    } else if (name.text().matches("[A-Za-z_][\\w.-]*") && name.template().isEmpty()) {
      context.inputs.missingVariable(name, name.text(), "");
    } else {
      // "environment: ${PASSWORD}" is a common mistake, and makes the password the name.
      context.notes.error(name, "names no variable that is set; write its name, without $");
    }
    return value;
  }

  @Override
  public Optional<Payload> bindSource(Node bind, String path, int maxBytes) {
    context.usage.file(path, ValueUse.FREE);
    return context.inputs.bindSource(bind, path, maxBytes);
  }

  @Override
  public Optional<String> fileVariable(Node owner, String name) {
    context.usage.buildVariables.add(name);
    return assembly.variablesOf(owner).fromFiles(name);
  }

  @Override
  public String environment() {
    return context.inputs.environment();
  }

  private String normalize(String path) {
    return context.path(NO_POSITION, ".", path);
  }

  private void readDotEnv(String directory) {
    if (request.envFiles().isEmpty()
        && !context.isDocker()
        && !variables
            .get("COMPOSE_DISABLE_ENV_FILE", ValueUse.CHOICE)
            .orElse("")
            .matches("(?i)1|true")) {
      variables.read(NO_POSITION, ProjectPaths.resolve(directory, ".env"), Need.OPTIONAL);
    }
  }

  /** The file of {@code --only} is no choice: it follows those that are found. */
  private List<String> findFiles() {
    return request.compose().equals(List.of(StackSource.ONLY_FILE))
        ? Stream.concat(findFiles(List.of()).stream(), request.compose().stream()).toList()
        : findFiles(request.compose());
  }

  private List<String> findFiles(List<String> chosen) {
    List<String> explicit =
        chosen.isEmpty()
            ? splitVariable(
                "COMPOSE_FILE",
                variables
                    .get("COMPOSE_PATH_SEPARATOR", ValueUse.CHOICE)
                    .filter(text -> text.length() == 1)
                    .orElse(":"))
            : chosen;
    if (!explicit.isEmpty()) {
      return explicit;
    }
    String main =
        firstExisting(StackSource.DEFAULT_FILES).orElse(StackSource.DEFAULT_FILES.getFirst());
    return Stream.of(
            Optional.of(main),
            firstExisting(StackSource.OVERRIDE_FILES),
            firstExisting(Environments.composeFiles(environment())))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<String> firstExisting(List<String> names) {
    return names.stream()
        .filter(name ->
            context
                .inputs
                .file(NO_POSITION, name, LoadContext.MAX_FILE_BYTES, Need.OPTIONAL, FileRole.PLAIN)
                .isPresent())
        .findFirst();
  }

  private List<String> splitVariable(String variable, String separator) {
    List<String> words = new ArrayList<>();
    Pattern.compile(separator, Pattern.LITERAL)
        .splitAsStream(variables.get(variable, ValueUse.CHOICE).orElse(""))
        .filter(word -> !word.isBlank())
        .forEach(word -> {
          context.budget.spend(NO_POSITION, 1, 0);
          words.add(word.strip());
        });
    return words;
  }

  private String defaultName(List<Node> documents, String directory) {
    String path = ProjectPaths.resolve(request.directory().orElse("."), directory);
    List<String> names = new ArrayList<>(List.of(path.substring(path.lastIndexOf('/') + 1)));
    // Only the environment's own files give a whole name. Any other may be production's.
    List<String> whole = new ArrayList<>();
    for (Node document : documents) {
      boolean isOwn = Environments.composeFiles(environment()).contains(document.file());
      document
          .get("name")
          .ifPresent(name ->
              (isOwn ? whole : names)
                  .add(context.template(name, key -> variables.get(key, ValueUse.OTHER)).text()));
    }
    variables.get(Variables.PROJECT_NAME, ValueUse.OTHER).ifPresent(names::add);
    String project = lastName(names, "");
    if (environment().isEmpty() || project.isEmpty()) {
      return project;
    }
    variables.fromFiles(Variables.PROJECT_NAME).ifPresent(whole::add);
    return lastName(whole, project + "-" + environment());
  }

  private static String lastName(List<String> names, String otherwise) {
    return names.stream()
        .map(name -> name.toLowerCase(Locale.ROOT).replaceAll("^[^a-z0-9]+|[^a-z0-9_-]", ""))
        .reduce(otherwise, (fallback, name) -> name.isEmpty() ? fallback : name);
  }

  /** The definitions of the secrets and configs that a service names. */
  private static Set<Node> payloadsInUse(Node root) {
    Set<Node> used = new HashSet<>();
    for (Node service : Forms.entries(root, "services")) {
      for (String kind : List.of("secrets", "configs")) {
        List<Node> uses = new ArrayList<>(Forms.items(service, kind));
        service.get("build").ifPresent(build -> uses.addAll(Forms.items(build, kind)));
        for (Node use : uses) {
          root.get(kind)
              .flatMap(all -> all.get(use.get("source").orElse(use).raw()))
              .ifPresent(used::add);
        }
      }
    }
    return used;
  }

  /** An environment needs no backups. Without keys of its own it leaves their jobs out. */
  private boolean isBackupWithoutKeys(Node root, Node service) {
    return !environment().isEmpty()
        && service
            .get("deploy")
            .filter(deploy -> Forms.text(deploy, "mode").endsWith("-job"))
            .isPresent()
        && Forms.items(service, "secrets").stream()
            .flatMap(use ->
                root
                    .get("secrets")
                    .flatMap(all -> all.get(use.get("source").orElse(use).text()))
                    .stream())
            .flatMap(secret -> secret.get("file").stream())
            .filter(file -> ("/" + file.text()).endsWith("/" + BackupJob.KEYS_FILE))
            .anyMatch(file ->
                context
                    .inputs
                    .file(
                        file,
                        file.text(),
                        LoadContext.MAX_FILE_BYTES,
                        Need.OPTIONAL,
                        FileRole.SECRET)
                    .isEmpty());
  }

  private static boolean isActive(Node service, Set<String> active) {
    List<Node> profiles = Forms.items(service, "profiles");
    return profiles.isEmpty()
        || active.contains("*")
        || profiles.stream()
            .map(Node::text)
            .anyMatch(name -> name.isEmpty() || active.contains(name));
  }

  private void finishServices(Node root, Node services, Set<String> active) {
    for (Node service : services.entries()) {
      List<Node> profiles = Forms.items(service, "profiles");
      boolean isActive = isActive(service, active);
      service.remove("profiles");
      if (!isActive) {
        if (profiles.getFirst().text().equals(StackSource.LEFT_OUT)) {
          leftOut.add(service);
          context.notes.info(service, "is left out by --only");
        } else {
          context.notes.info(service, "is left out, because none of its profiles is active");
        }
        inactive.add(service);
        enabling.put(
            service.name(),
            Stream.concat(active.stream().sorted(), profiles.stream().map(Node::text)).toList());
        services.remove(service.name());
      } else if (isBackupWithoutKeys(root, service)) {
        context.notes.info(
            service,
            "is left out, so this stack has no backups: they need "
                + Environments.file(BackupJob.KEYS_FILE, environment()));
        inactive.add(service);
        services.remove(service.name());
      }
    }
    if (services.entries().size() > MAX_SERVICES) {
      throw new LoadException(services, "has more than " + MAX_SERVICES + "; split the stack");
    }
    if (services.entries().isEmpty()) {
      context.notes.error(services, "the stack has no service; add one, or activate a profile");
    }
    for (Node service : services.entries()) {
      if (!context.isDocker()) {
        new Merger(context, Dialect.COMPOSE).removeDuplicates(service);
      }
      new ServiceFiles(context, assembly.variablesOf(service)).inline(service);
    }
  }
}
