package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.compose.export.ComposeExport;
import dev.waggle.compose.export.ValueMask;
import dev.waggle.manager.adapter.rest.network.NetworkTranslator;
import dev.waggle.manager.adapter.rest.warn.ObjectWarnings;
import dev.waggle.manager.adapter.rest.warn.ServiceWarnings;
import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.data.deploy.HidingVolumes;
import dev.waggle.manager.core.commands.data.deploy.PrivateFiles;
import dev.waggle.manager.core.commands.data.deploy.StackData;
import dev.waggle.manager.core.commands.stack.FailedLookups;
import dev.waggle.manager.core.commands.stack.FileRun;
import dev.waggle.manager.core.commands.stack.FormerJobs;
import dev.waggle.manager.core.commands.stack.ImagePins;
import dev.waggle.manager.core.commands.stack.ImagesFrom;
import dev.waggle.manager.core.commands.stack.InterfaceNames;
import dev.waggle.manager.core.commands.stack.LeftServices;
import dev.waggle.manager.core.commands.stack.LoopbackPorts;
import dev.waggle.manager.core.commands.stack.OneShots;
import dev.waggle.manager.core.commands.stack.SecondStack;
import dev.waggle.manager.core.commands.stack.StackCommand;
import dev.waggle.manager.core.commands.stack.UnappliedSettings;
import dev.waggle.manager.core.commands.stack.UnknownKeys;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stack.desired.SentLogins;
import dev.waggle.manager.core.commands.stackkey.Evidence;
import dev.waggle.manager.core.commands.stackkey.KeyFiles;
import dev.waggle.manager.core.commands.stackkey.KeyValues;
import dev.waggle.manager.core.commands.stackkey.OwnImages;
import dev.waggle.manager.core.commands.stackvalues.MergedValues;
import dev.waggle.manager.core.commands.stackvalues.ValueMerge;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.stack.AbsentNames;
import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.Rehearsals;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.stack.WrittenBind;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.ValueSheet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Turns the Compose files that a client has sent into a stack's desired state. */
public record StackFiles(
    Stack stack, DeployRequest request, LoadedStack loaded, MergedValues values) {
  private static final Duration REGISTRY_TIMEOUT = Duration.ofSeconds(30);

  /** Loads the files from the request and the stack's values. Reads nothing from disk. */
  public static StackFiles load(Stack stack, DeployRequest request) {
    return load(stack, request, false, true);
  }

  /**
   * @param storesChoice whether the request's files and profiles are chosen for later deploys, too
   */
  static StackFiles load(Stack stack, DeployRequest sent, boolean isKey, boolean storesChoice) {
    DeployRequest request = isKey ? forKey(stack, sent) : sent;
    ImagesFrom from = ImagesFrom.of(stack, request, isKey).orElse(null);
    if (from == null) {
      return loadAsGiven(stack, request, isKey, storesChoice);
    }
    // Only a load tells which variables name images.
    request = from.withImages(request);
    List<Assignment> set =
        new ArrayList<>(
            from.variables(
                request, loadAsGiven(stack, request, isKey, storesChoice).loaded.uses()));
    set.addAll(request.set().orElse(List.of()));
    StackFiles files =
        loadAsGiven(
            stack,
            set.isEmpty() ? request : request.withSet(Optional.of(set)),
            isKey,
            storesChoice);
    LoadedStack loaded = files.loaded;
    List<Note> notes =
        Stream.concat(loaded.notes().stream(), from.notes(loaded.specs(), loaded.places()).stream())
            .toList();
    return new StackFiles(
        stack,
        files.request,
        loaded.withNotes(notes).withSpecs(from.pin(loaded.specs())),
        files.values);
  }

  private static StackFiles loadAsGiven(
      Stack stack, DeployRequest request, boolean isKey, boolean storesChoice) {
    if (stack.newest().filter(newest -> newest.memory().isEmpty()).isPresent()) {
      // A read may overtake a new leader's first transaction, and binds would lose their base.
      throw new RejectedException(
          Rejection.unavailable("the swarm's state is being upgraded: try again"));
    }
    String environment = SecondStack.environment(stack, request, isKey);
    ValueMerge merge = new ValueMerge(stack, request, isKey, environment);
    if (storesChoice) {
      merge.choose();
    }
    Dialect dialect = request.dialect().orElseGet(stack::dialect);
    RequestRecipes recipes = new RequestRecipes(stack, request, isKey);

    LoadedStack loaded =
        ComposeLoader.load(
            stack.name(),
            dialect,
            merge.source(),
            new ValueSources(
                merge::plainFile,
                merge::valueFile,
                merge::variable,
                recipes::choose,
                builtImages(stack, request),
                environment),
            stack.dialect() == Dialect.COMPOSE ? stack.memory().directories().keySet() : Set.of());
    MergedValues values = merge.finish(loaded.uses(), loaded.supplies());
    List<Note> notes = new ArrayList<>(values.notes());
    loaded.notes().stream().map(new UnknownKeys(stack)::judge).forEach(notes::add);
    notes.addAll(recipes.notes);
    if (isKey) {
      new KeyValues(stack, values.uses()).checkRequest(values);
    } else if (storesChoice) {
      SecondStack.refusal(stack, request, loaded.kept(), values).ifPresent(notes::add);
    }
    return new StackFiles(
        stack, request.withDialect(Optional.of(dialect)), loaded.withNotes(notes), values);
  }

  /** A key chooses neither where relative paths lead on the nodes, nor how the files are read. */
  private static DeployRequest forKey(Stack stack, DeployRequest request) {
    Dialect dialect = stack.dialect();

    if (request.dialect().orElse(dialect) != dialect) {
      throw new RejectedException(
          Rejection.forbidden(
              "a key cannot change --dialect. An administrator must deploy it once"));
    }
    return request.withDirectory(stack.directory());
  }

  void checkForKey() {
    KeyFiles.check(stack, loaded.specs(), loaded.binds(), loaded.places());
  }

  /** Asks the registries for new images with only the request's logins, not the swarm's. */
  public Evidence evidence(DesiredStack wanted, HostEngine engine) {
    SentLogins logins = SentLogins.of(request.registryAuth());
    Map<String, ImagePins.Lookup> lookups = new TreeMap<>();
    for (ServiceSpec spec : wanted.services()) {
      String image = spec.imageOrEmpty();
      if (ImageReference.repository(image).isPresent()
          && !StoredImageName.isReserved(image)
          && !OwnImages.has(stack.state(), stack.name(), image)) {
        lookups.put(
            spec.nameOrEmpty(),
            new ImagePins.Lookup(image, logins.forImageOf(spec).stream().toList()));
      }
    }
    Map<ImagePins.Lookup, HostEngine.Answer> found =
        new Registries(engine, REGISTRY_TIMEOUT).fetch(List.copyOf(lookups.values()));
    lookups.values().removeIf(one -> Objects.requireNonNull(found.get(one)).found().isEmpty());
    return new Evidence(wanted.dataScan(), lookups.keySet(), loaded.places());
  }

  private static BuiltImages builtImages(Stack stack, DeployRequest request) {
    if (request.images().orElse(Map.of()).values().stream()
        .anyMatch(image -> StoredImageName.parse(image).isEmpty())) {
      throw new RejectedException(
          Rejection.badParameter(
              "Images must name stored images, as \"waggle image ls\" prints them"));
    }
    return BuiltImages.onManager(
        request.images(), stack.services().stream().map(Service::spec).toList());
  }

  /** The body of the 400, if the files are refused. */
  public Optional<Map<String, Object>> refusal() {
    List<Note> notes =
        loaded.notes().stream()
            // The answers of the nodes may settle that warning. If not, the command refuses.
            .map(note ->
                request.strict() && !note.text().equals(WrittenBind.NOT_COPIED)
                    ? note.strict()
                    : note)
            .toList();
    return refusal(notes);
  }

  Optional<Map<String, Object>> refusal(List<Note> notes) {
    return notes.stream()
        .filter(Note::isError)
        .findFirst()
        .map(first ->
            new TreeMap<>(
                Map.of("message", first.format(), "Notes", notes, "Missing", loaded.missing())));
  }

  /** Queries the registries and nodes, which may take seconds. */
  public DesiredStack desired(HostEngine engine, NodeDisks disks, ImageFiles images) {
    DesiredStack wanted = wanted(engine, disks, _ -> true);
    new UnappliedSettings(
            stack,
            () ->
                deployedFiles(stack).stream()
                    .flatMap(files -> files.specs().networks().stream())
                    .map(NetworkTranslator::spec)
                    .toList())
        .check(wanted, disks);
    return new HidingVolumes(stack, images, disks).applyTo(wanted);
  }

  /** The files of a deploy with {@code --only} may be ahead of what runs. */
  static Optional<LoadedStack> deployedFiles(Stack stack) {
    List<StackRevision> withFiles =
        stack.revisions().stream().filter(one -> one.source().isPresent()).toList();
    return withFiles.stream()
        .filter(one -> !one.source().orElseThrow().isPartial())
        .findFirst()
        .or(() -> withFiles.stream().findFirst())
        .map(one -> ValueSources.load(stack, one, new ValueSheet(stack.values())));
  }

  public StackCommand command(DesiredStack wanted) {
    return StackCommand.deploy(
        stack.name(),
        wanted,
        new StackCommand.Options(
            request.check(),
            request.message(),
            request.strict(),
            request.useData().orElse(List.of()),
            Optional.empty(),
            request.head(),
            request.startStopped().orElse(false)),
        new LogCodec());
  }

  /** The whole file decides what becomes of a service's data, but only one image is needed. */
  public FileRun run(FileRunRequest run, HostEngine engine, NodeDisks disks) {
    return new FileRun(stack.name(), wanted(engine, disks, run.run().service()::equals), run);
  }

  private DesiredStack wanted(HostEngine engine, NodeDisks disks, Predicate<String> needsImage) {
    Dialect dialect = request.dialect().orElseThrow();

    StackSpecs specs = loaded.specs();
    specs.secrets().stream()
        .flatMap(secret -> secret.driverName().stream())
        .distinct()
        .forEach(driver -> engine.secretDrivers().require(driver));
    SentLogins logins = SentLogins.of(request.registryAuth());
    ImagePins pins =
        new ImagePins(
            stack, specs, request.resolveImage(), loaded.keepDigest(), logins, needsImage);
    Map<ImagePins.Lookup, HostEngine.Answer> found =
        new Registries(engine, REGISTRY_TIMEOUT).fetch(pins.lookups());
    List<Note> notes = new ArrayList<>(loaded.notes());
    if (engine.isConfigured()) {
      notes.addAll(new FailedLookups(pins, found, loaded.unbuilt()).check(disks));
    }
    notes.addAll(pins.movedTags(found, loaded.places()));
    specs.services().forEach(spec -> notes.addAll(warnings(spec)));
    specs
        .networks()
        .forEach(network ->
            ObjectWarnings.network(network)
                .forEach(text ->
                    notes.add(Note.warning("network " + network.name().orElse("") + ": " + text))));
    if (!stack.state().hasStack(stack.name())
        && stack.dialect() == Dialect.DOCKER
        && dialect != Dialect.DOCKER) {
      notes.add(
          Note.info(
              "the stack had the dialect docker before it was removed, which may read passwords in env files otherwise: --dialect docker keeps that"));
    }
    Set<String> boundDirs = stack.memory().directories().keySet();
    loaded.binds().stream()
        .filter(bind ->
            dialect == Dialect.COMPOSE
                && bind.relative()
                    .filter(boundDirs::contains)
                    .map(request.files()::get)
                    .filter(file -> file.size() > 0)
                    .isPresent())
        .forEach(bind ->
            notes.add(
                bind.place()
                    .withMessage(
                        Note.Level.INFO,
                        "stays a bind, because tasks may have written it: add ro to send this file as a config")));
    Rehearsals.notice(stack.state()).map(Note::warning).ifPresent(notes::add);
    DesiredStack wanted =
        new DesiredStack(
            pins.pinned(found),
            specs.networks().stream().map(NetworkTranslator::spec).toList(),
            Stream.<PayloadSpec>concat(specs.secrets().stream(), specs.configs().stream()).toList(),
            request.prune(),
            List.of(),
            dialect,
            Optional.of(
                new AbsentNames(stack, loaded.kept())
                    .toStore()
                    .withSetByKey(new KeyValues(stack, values.uses()).marks())),
            loaded.places(),
            notes,
            Optional.empty(),
            StackMemory.NONE,
            DataScan.NONE,
            loaded.inactive(),
            pins.checkedLogins(found),
            Optional.of(values.update()));
    wanted = LeftServices.applyTo(stack, wanted, request.noPrune().orElse(false));
    wanted = new FormerJobs(stack, wanted).apply();
    DesiredStack withData =
        new StackData(
                stack, loaded.binds(), bindSources(), request.directories().isPresent(), disks)
            .applyTo(
                InterfaceNames.fit(stack, LoopbackPorts.fit(stack, OneShots.fit(stack, wanted))));
    return new PrivateFiles(stack, request.directories().orElse(Map.of()), loaded.mountedFiles())
        .applyTo(withData, needsImage);
  }

  /** What the client has found. The console only sends the files themselves. */
  private Map<String, ClientDirectory> bindSources() {
    Map<String, ClientDirectory> found = new TreeMap<>(request.directories().orElse(Map.of()));
    request
        .files()
        .forEach((path, bytes) -> found.putIfAbsent(path, ClientDirectory.ofFile(bytes.size())));
    for (Input kept : request.keep()) {
      if (kept.kind() == Input.Kind.FILE) {
        new RevisionValues(stack)
            .configFile(kept.name())
            .ifPresent(
                bytes -> found.putIfAbsent(kept.name(), ClientDirectory.ofFile(bytes.size())));
      }
    }
    return found;
  }

  /** Returns the warnings that a direct create or update of the service would get. */
  private List<Note> warnings(ServiceSpec spec) {
    Note location = loaded.places().getOrDefault(spec.nameOrEmpty(), Note.warning(""));
    return ServiceWarnings.of(spec, spec).stream()
        .map(text -> location.withMessage(Note.Level.WARNING, text))
        .toList();
  }

  /** The running specs as a Compose file. */
  public static String export(Stack stack, boolean withValues) {
    return ComposeExport.of(
        stack.name(),
        stack.dialect(),
        specs(stack, stack.content().services()),
        mask(stack, withValues));
  }

  /** One service as a Compose file. */
  public static String export(ClusterState state, Service service, boolean withValues) {
    Stack stack = new Stack(state, service.spec().labelsOrEmpty().getOrDefault(Labels.STACK, ""));
    return ComposeExport.ofService(
        stack.name(),
        stack.dialect(),
        specs(stack, List.of(stack.withNames(Stopped.start(service.spec())))),
        mask(stack, withValues));
  }

  private static Optional<ValueMask> mask(Stack stack, boolean withValues) {
    ValueSheet sheet = new ValueSheet(stack.values());
    return withValues || sheet.all().isEmpty()
        ? Optional.empty()
        : Optional.of(new ValueMask(sheet, stack.dialect(), ValueSources.tree(stack, sheet)));
  }

  private static StackSpecs specs(Stack stack, List<ServiceSpec> services) {
    return new StackSpecs(
        services.stream()
            .map(spec -> PayloadReferences.withIdsOf(spec, _ -> false, _ -> false))
            .toList(),
        stack.networks().stream().map(NetworkTranslator::request).toList(),
        List.of(),
        List.of());
  }
}
