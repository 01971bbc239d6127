package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Target;
import dev.waggle.cli.local.Git;
import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.validation.SpecValidator;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.ValueKey;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A Compose project's files and variables. Only those that the loader reads go to the swarm. */
public final class Project implements Sources {
  private static final String STDIN = "<stdin>";

  /** Above the Compose loader's size limit, so that long input is refused, not truncated. */
  private static final int MAX_PIPED = 8 << 20;

  private final Caller caller;
  private final Path directory;
  private StackSource request;

  /** The content of each pipe, kept because a pipe can be read only once. */
  private final Map<String, Payload> piped = new HashMap<>();

  private final Map<String, Payload> files = new TreeMap<>();
  private final Map<String, String> variables = new TreeMap<>();
  private Predicate<String> toBuild;
  private final Set<String> valueFiles = new TreeSet<>();

  /** The options, without the choices that come from the stack. */
  private StackSource chosen;

  private Optional<KeptValues> kept = Optional.empty();

  /** Present if neither this command nor the stack chooses the Compose files. */
  private Optional<OverrideFile> unchosen = Optional.empty();

  public final CheckoutRecords records;
  public final ProjectRecipes recipes = new ProjectRecipes();
  public final Environment environment;

  public Project(ComposeOptions options, Caller caller, InputStream in) {
    this.caller = caller;
    toBuild = _ -> options.build;
    // Docker takes a list with commas, too.
    List<String> compose =
        options.files.stream()
            .flatMap(word ->
                Files.exists(resolve(word)) ? Stream.of(word) : Stream.of(word.split(",", -1)))
            .toList();
    directory =
        compose.stream()
            .limit(1)
            .filter(word -> !isPipe(word))
            .map(this::resolve)
            .filter(Files::isRegularFile)
            .findFirst()
            .map(Path::getParent)
            .orElse(caller.directory());
    request =
        new StackSource(
            paths(compose, in),
            paths(options.envFiles, in),
            options.profiles,
            Optional.of(directory.toString()),
            Map.of(),
            Map.of());
    chosen = request;
    records = new CheckoutRecords(caller, directory);
    environment = new Environment(options.environment.orElse(""), this, caller);
  }

  private Path resolve(String word) {
    return caller.directory().resolve(word).normalize();
  }

  /** Standard input, or what a shell makes of {@code <(command)}. */
  private static boolean isPipe(String word) {
    return word.matches("-|/dev/(stdin|null)|/(dev|proc/self)/fd/\\d+");
  }

  private List<String> paths(List<String> words, InputStream in) {
    List<String> paths = new ArrayList<>();
    for (String word : words) {
      paths.add(isPipe(word) ? drain(word, in) : directory.relativize(resolve(word)).toString());
    }
    return paths;
  }

  private String drain(String word, InputStream in) {
    boolean isStdin = word.matches("-|/dev/stdin");
    String name = isStdin ? STDIN : "<pipe " + (piped.size() + 1) + ">";
    if (piped.containsKey(name)) {
      throw Failure.usage("only one file can come from standard input");
    }
    try (InputStream pipe = isStdin ? InputStream.nullInputStream() : new FileInputStream(word)) {
      piped.put(name, Payload.owning((isStdin ? in : pipe).readNBytes(MAX_PIPED)));
      return name;
    } catch (IOException e) {
      throw new Failure("cannot read " + word + " (" + e.getMessage() + "): name a file");
    }
  }

  /** Merges this text over the Compose files that a load has found. */
  public void append(List<String> found, String name, String text) {
    piped.put(name, Payload.owning(text.getBytes(StandardCharsets.UTF_8)));
    request = request.withCompose(Stream.concat(found.stream(), Stream.of(name)).toList());
    chosen = chosen.withCompose(Stream.concat(chosen.compose().stream(), Stream.of(name)).toList());
  }

  /** Leaves to the swarm what this checkout lacks, and takes the choices that it does not make. */
  public void keep(KeptNames names, Dialect dialect) {
    request =
        request.withEnvFiles(request.envFiles().isEmpty() ? names.envFiles() : request.envFiles());
    OverrideFile override = new OverrideFile(new Git(caller, directory), names, environment.name);
    Set<String> defined = ComposeLoader.fileVariables(dialect, request, this).keySet();
    Predicate<String> isSet =
        name ->
            defined.contains(name) || caller.setting(name).isPresent() || hasDeleted(names, name);
    if (request.compose().isEmpty() && !isSet.test("COMPOSE_FILE")) {
      request = request.withCompose(names.compose());
      if (names.compose().isEmpty()) {
        unchosen = Optional.of(override);
      }
    }
    if (request.profiles().isEmpty()
        && !isSet.test("COMPOSE_PROFILES")
        && !caller.environment().containsKey("COMPOSE_PROFILES")) {
      request = request.withProfiles(names.profiles());
    }

    environment.findValueFiles(dialect);
    Predicate<Input> isLacking =
        input ->
            input.kind() == Input.Kind.FILE
                ? !piped.containsKey(input.name()) && readDisk(input.name(), 0) == Absent.MISSING
                : !defined.contains(input.name())
                    && !caller.environment().containsKey(input.name())
                    && !input.name().startsWith("COMPOSE_");
    KeptValues values =
        new KeptValues(
            names,
            Stream.concat(names.inputs().stream().filter(isLacking), override.toKeep()).toList());
    kept = Optional.of(values);
    // New relative binds belong beside the others, not into a bare checkout's path.
    if (isJob() || values.inputs().stream().anyMatch(input -> input.kind() == Input.Kind.FILE)) {
      request = request.withDirectory(names.directory().or(request::directory));
    }
  }

  /** Whether a line that this checkout has sent is gone, so that the leader will remove it. */
  private boolean hasDeleted(KeptNames names, String variable) {
    return !isJob()
        && names.inputs().contains(new Input(Input.Kind.VARIABLE, variable))
        && records.read(names.id()).stream()
            .flatMap(record -> record.digests().entrySet().stream())
            .filter(file -> !file.getKey().isEmpty() && file.getValue().containsKey(variable))
            .anyMatch(file ->
                readDisk(file.getKey(), 1) instanceof Content content
                    && content.bytes().size() > 0);
  }

  public void refuseUnaskedOverride() {
    unchosen.ifPresent(OverrideFile::refuseIfUnasked);
  }

  private boolean isJob() {
    return caller.setting("CI").isPresent();
  }

  /** What this checkout lacks; empty if that is nothing. */
  public Optional<KeptValues> kept() {
    return kept.filter(values -> !values.inputs().isEmpty());
  }

  /** Describes the checkout of the last load. Empty for a leader of 0.6, which stores no values. */
  public Optional<Checkout> checkout() {
    return kept.map(values ->
        new Checkout(
            isJob() ? Optional.empty() : records.read(values.names().id()),
            committed(),
            isJob(),
            environment.name));
  }

  private List<String> committed() {
    List<String> sent = valueFiles.stream().filter(files::containsKey).toList();
    Set<String> clean =
        new Git(caller, directory).committed(sent.stream().map(environment::file).toList());
    return sent.stream().filter(path -> clean.contains(environment.file(path))).toList();
  }

  @Override
  public String environment() {
    return environment.name;
  }

  @Override
  public boolean isRequired(String variable) {
    return environment.isRequired(variable);
  }

  @Override
  public boolean needsAllInputs() {
    return kept().isPresent();
  }

  public Path directory() {
    return directory;
  }

  public void alsoBuild(Predicate<String> services) {
    toBuild = toBuild.or(services);
  }

  public void choose(List<String> profiles) {
    request = request.withProfiles(profiles);
    chosen = chosen.withProfiles(profiles);
  }

  /** Also enables the profiles of the service, if it needs them. */
  public void enable(String service, String stack, Dialect dialect) {
    List<String> profiles = ComposeLoader.profilesFor(service, stack, dialect, request, this);
    if (!profiles.equals(request.profiles())) {
      choose(profiles);
    }
  }

  @Override
  public BuiltImages images() {
    return BuiltImages.onClient(toBuild);
  }

  public LoadedStack load(Optional<String> name, Dialect dialect) {
    environment.findValueFiles(dialect);
    files.clear();
    variables.clear();
    return excuse(ComposeLoader.load(name, dialect, request, this));
  }

  public LoadedStack load(String name, Dialect dialect) {
    environment.findValueFiles(dialect);
    files.clear();
    variables.clear();
    return excuse(ComposeLoader.load(name, dialect, request, this, Set.of()));
  }

  private LoadedStack excuse(LoadedStack loaded) {
    return kept().map(values -> values.excuse(loaded, environment)).orElse(loaded);
  }

  public ComposeLoader.Rendered render(Optional<String> name, Dialect dialect) {
    environment.findValueFiles(dialect);
    return ComposeLoader.config(name, dialect, request, this);
  }

  /** Returns the files and variables that the last load has read. */
  public StackSource usedSources() {
    // A kept value may be what names them.
    for (Input input : kept.map(values -> values.names().inputs()).orElse(List.of())) {
      if (input.kind() == Input.Kind.VARIABLE) {
        variable(input.name());
      } else if (files.containsKey(input.name())) {
        valueFiles.add(input.name());
      } else if (ProjectPaths.isInside(input.name()) && !isOutside(input.name())) {
        readValue(input.name(), SpecValidator.CONFIG_LIMIT, FileRole.SECRET);
      }
    }
    kept.ifPresent(values -> values.names().watched().forEach(this::variable));
    if (chosen.compose().equals(List.of(StackSource.ONLY_FILE))) {
      // The last load was given the files, but the leader has to find them.
      List.of(ValueKey.FILES, "COMPOSE_PATH_SEPARATOR").forEach(this::variable);
    }
    // The leader knows the stack's choice. Sending it back would undo a changed line of .env.
    return (kept.isPresent() ? chosen : request)
        .withDirectory(request.directory())
        .withFiles(files)
        .withVariables(variables);
  }

  /** Returns the loaded files outside the project's directory, following symlinks. */
  public List<String> outsideFiles() {

    return files.keySet().stream()
        .filter(this::isOutside)
        .map(path -> Target.realPath(onDisk(path)))
        .map(Path::toString)
        .distinct()
        .toList();
  }

  @Override
  public boolean isOutside(String path) {
    try {
      return !piped.containsKey(path)
          && !Target.realPath(onDisk(path)).startsWith(Target.realPath(directory));
    } catch (InvalidPathException _) {
      return false; // it cannot be read either
    }
  }

  public Path onDisk(String path) {
    return directory.resolve(environment.file(path)).normalize();
  }

  @Override
  public Entry read(String path, int maxBytes) {
    Optional<Payload> placeholder = kept.flatMap(values -> values.file(path));
    if (placeholder.isPresent()) {
      return new Content(placeholder.get());
    }
    Payload cached = piped.getOrDefault(path, files.get(path));
    Entry entry = cached != null ? new Content(cached) : readDisk(path, maxBytes + 1);
    if (entry instanceof Content content) {
      if (content.bytes().size() > maxBytes) {
        return Absent.TOO_LARGE;
      }
      files.put(path, content.bytes());
    }
    return entry;
  }

  @Override
  public Recipe recipe(String name) {
    return recipes.choose(name);
  }

  public StackSource withAllProfiles() {
    return request.withProfiles(List.of("*"));
  }

  /** Reads a file that is not to be sent. */
  public Entry peek(String path, int maxBytes) {
    Optional<Payload> known =
        kept.flatMap(values -> values.file(path)).or(() -> Optional.ofNullable(piped.get(path)));
    Entry entry = known.<Entry>map(Content::new).orElseGet(() -> readDisk(path, maxBytes + 1));
    return entry instanceof Content content && content.bytes().size() > maxBytes
        ? Absent.TOO_LARGE
        : entry;
  }

  @Override
  public Entry readValue(String path, int maxBytes, FileRole role) {
    valueFiles.add(path);
    if (environment.addValueFile(path)) {
      files.remove(path);
    }
    return read(path, maxBytes);
  }

  private Entry readDisk(String path, int bytes) {
    try {
      return readFile(onDisk(path), bytes);
    } catch (InvalidPathException _) {
      return Absent.UNREADABLE;
    }
  }

  static Entry readFile(Path file, int bytes) {
    try {
      // Opening a FIFO would block.
      if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
        return Absent.NO_FILE;
      }
      try (InputStream in = Files.newInputStream(file)) {
        return new Content(Payload.owning(in.readNBytes(bytes)));
      }
    } catch (NoSuchFileException _) {
      return Absent.MISSING;
    } catch (IOException _) {
      return Absent.UNREADABLE;
    }
  }

  @Override
  public Optional<String> variable(String name) {
    Optional<String> value = Optional.ofNullable(caller.environment().get(name));
    value.ifPresent(text -> variables.put(name, text));
    return value.or(() -> kept.flatMap(values -> values.variable(name)));
  }
}
