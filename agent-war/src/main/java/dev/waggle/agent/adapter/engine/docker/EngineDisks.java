package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.DockerException;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.keep.VolumeKeepers;
import dev.waggle.agent.adapter.engine.docker.move.CreationTimes;
import dev.waggle.agent.adapter.engine.docker.move.NodeNotes;
import dev.waggle.agent.adapter.engine.docker.move.OldCopies;
import dev.waggle.agent.adapter.engine.docker.move.VolumeEngine;
import dev.waggle.agent.adapter.engine.docker.network.NetworkRequests;
import dev.waggle.agent.adapter.engine.docker.pull.ImageNames;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.adapter.engine.host.DataSizes;
import dev.waggle.agent.adapter.engine.host.DiskReads;
import dev.waggle.agent.adapter.engine.host.OwnUser;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.stack.StackName;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The volumes and paths of an engine, and the containers that use them. Thread-safe. */
final class EngineDisks implements VolumeEngine {
  private static final Pattern IMAGE = Pattern.compile("(?!.*(/\\.|//))[\\w\\[][\\w.:/@\\[\\]-]*");
  private static final String SERVICE = "com.docker.swarm.service.name";
  private static final int BAD_REQUEST = 400;

  private final EngineQueries queries;
  private final NetworkRequests requests;
  private final VolumeKeepers keepers;
  private final Supplier<Optional<JsonNode>> cachedInfo;
  private final DiskReads reads = new DiskReads();
  private final DataSizes usage = new DataSizes();
  private volatile Optional<NodeNotes> notes = Optional.empty();

  /**
   * @param cachedInfo the cached {@code /info} response, because that request is slow
   */
  EngineDisks(
      EngineQueries queries,
      NetworkRequests requests,
      VolumeKeepers keepers,
      Supplier<Optional<JsonNode>> cachedInfo) {
    this.queries = queries;
    this.requests = requests;
    this.keepers = keepers;
    this.cachedInfo = cachedInfo;
  }

  EnginePaths paths() {
    return new EnginePaths(requests, reads, cachedInfo.get().orElseGet(queries::info));
  }

  @Override
  public Optional<OldCopies> oldCopies() {
    return EngineAnswers.dataRoot(cachedInfo.get().orElseGet(queries::info)).map(OldCopies::new);
  }

  void keepNotes(NodeNotes own) {
    notes = Optional.of(own);
  }

  @Override
  public void noteData() {
    notes.ifPresent(own -> cachedInfo.get().flatMap(EngineAnswers::dataRoot).ifPresent(own::renew));
  }

  @Override
  public Path dataRoot() {
    Optional<Path> root = EngineAnswers.dataRoot(cachedInfo.get().orElseGet(queries::info));
    if (root.isPresent() && OwnUser.isRoot() && paths().areOfThisProcess()) {
      return root.get();
    }
    throw EngineFailure.fatal(
        "a move needs a node that runs as root on its engine's machine, outside a container: copy the data, and move the pin by its label");
  }

  @Override
  public boolean lacks(Path path) {
    return paths().probe(path.toString()) == DataReport.Content.MISSING;
  }

  @Override
  public Optional<VolumeEngine.LocalVolume> volume(String name) {
    return queries
        .volume(name)
        .map(volume -> {
          Map<String, String> labels = new TreeMap<>();
          volume.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText("")));
          boolean isLocal = volume.path("Driver").asText("").equals("local");
          return new VolumeEngine.LocalVolume(
              isLocal ? directoryOf(volume) : Optional.empty(),
              volume.path("Options").has("device"),
              labels,
              !volume.path("Options").isEmpty());
        });
  }

  @Override
  public void createVolume(String name, Map<String, String> labels, Map<String, String> options) {
    try {
      requests.submit(
          "/volumes/create", Map.of("Name", name, "Labels", labels, "DriverOpts", options));
    } catch (RuntimeException e) {
      throw EngineAnswers.failure("", e);
    }
  }

  @Override
  public List<DataUser> runningContainers(Predicate<DataUser> matters) {
    return confirmed(queries.runningContainers(), matters).filter(DataUser::running).toList();
  }

  /** Inspects only the containers that matter: each costs a request, and one may hang. */
  private Stream<DataUser> confirmed(List<JsonNode> listed, Predicate<DataUser> matters) {
    return listed.stream()
        // A keeper only sleeps, and must hold nothing up.
        .filter(summary -> !VolumeKeepers.isKeeper(summary) && matters.test(user(summary)))
        .map(summary -> user(summary, inspectRunning(summary).isPresent()));
  }

  /**
   * Inspects a listed container; empty unless it runs. The engine updates its list only after a
   * write to its disk, so a full disk leaves exited containers listed as running.
   */
  Optional<JsonNode> inspectRunning(JsonNode summary) {
    return EngineAnswers.isRunning(summary)
        ? queries
            .container(EngineAnswers.id(summary))
            .filter(found -> ContainerStates.view(found).phase() == Phase.RUNNING)
        : Optional.empty();
  }

  @Override
  public List<DataUser> containersWith(String volume) {
    return confirmed(
            queries.allContainers(),
            user -> user.mounts().stream().anyMatch(mount -> mount.source().equals(volume)))
        .toList();
  }

  @Override
  public void removeVolume(String name, List<String> containers) {
    keepers.removeVolume(name, containers);
  }

  DataReport report(DataQuery query) {
    query.adopted().ifPresent(adopted -> keepers.keepOnly(adopted, queries.allContainers()));
    EnginePaths paths = paths();
    List<VolumeCopy> volumes = new ArrayList<>();
    Set<String> volumeNames = new HashSet<>();
    Map<String, String> directories = new TreeMap<>();
    query.paths().forEach(path -> directories.put(path, path));
    Predicate<String> overlaps =
        source ->
            source.startsWith("/")
                && query.paths().stream().anyMatch(path -> LocalData.overlap(path, source));
    List<JsonNode> local = queries.localVolumes();
    for (JsonNode volume : local) {
      String name = volume.path("Name").asText("");
      Optional<String> directory = directoryOf(volume);
      boolean isQueried = query.volumes().stream().anyMatch(name::startsWith);
      if (isQueried || directory.filter(overlaps).isPresent()) {
        volumeNames.add(name);
      }
      if (isQueried && isOnOwnDisk(volume)) {
        directory.ifPresent(path -> directories.put(name, path));
        volumes.add(
            new VolumeCopy(
                name,
                directory.filter(paths::isEmpty).isPresent(),
                AnonymousVolumes.isEngineName(name)));
      }
    }
    volumes.sort(Comparator.comparing(VolumeCopy::name));
    List<DataUser> users =
        confirmed(
                queries.allContainers(),
                user ->
                    query.projects().contains(user.project())
                        || (query.directory().isPresent()
                            && query.directory().equals(user.directory()))
                        || user.mounts().stream()
                            .map(UsedMount::source)
                            .anyMatch(overlaps.or(volumeNames::contains)))
            .toList();
    // An engine may have thousands of unused anonymous volumes, which no list shows.
    Set<String> listed = new HashSet<>(query.volumes());
    users.forEach(user -> user.mounts().forEach(mount -> listed.add(mount.source())));
    directories
        .keySet()
        .removeIf(name -> AnonymousVolumes.isEngineName(name) && !listed.contains(name));
    // Any other user would count only the files that it may read.
    boolean measures = query.sizes() && OwnUser.isRoot() && paths.areOfThisProcess();
    Map<String, List<String>> images = new TreeMap<>();
    Map<String, Boolean> fromRegistry = new TreeMap<>();
    for (String image : Set.copyOf(query.images())) {
      Optional<JsonNode> found = inspect(image);
      found.ifPresent(inspection -> images.put(image, volumesIn(inspection)));
      found
          .flatMap(inspection -> isFromRegistry(image, inspection))
          .ifPresent(is -> fromRegistry.put(image, is));
    }
    List<JsonNode> remote = remoteVolumes(query, volumes);
    DataReport report =
        new DataReport(
            paths.storage(),
            volumes,
            query.paths().stream().map(paths::inspect).toList(),
            users,
            images,
            remote.stream().map(volume -> volume.path("Name").asText("")).sorted().toList(),
            fromRegistry,
            List.of(),
            paths.digests(query.files()),
            Optional.of(oldCopies().map(OldCopies::keys).orElse(List.of())),
            measures ? usage.of(directories) : Map.of(),
            Map.of(),
            Optional.empty(),
            Optional.of(settings(query, Stream.concat(local.stream(), remote.stream()))));
    Optional<Path> root =
        paths.areOfThisProcess()
            ? cachedInfo.get().flatMap(EngineAnswers::dataRoot)
            : Optional.empty();
    Map<String, Instant> created = root.map(at -> CreationTimes.of(at, report)).orElse(Map.of());
    return report
        .withWritten(query.written().map(this::written))
        .withCreated(created)
        .withFormerNodes(
            root.flatMap(at -> notes.map(own -> own.formerNodes(at, created))).orElse(List.of()));
  }

  private Map<String, List<String>> written(Map<String, List<String>> directories) {
    Map<String, List<String>> written = new TreeMap<>();
    for (JsonNode summary : queries.runningContainers()) {
      String service = summary.path("Labels").path(SERVICE).asText("");
      List<String> asked = directories.get(service);
      if (asked != null && written.getOrDefault(service, List.of()).isEmpty()) {
        inspectRunning(summary)
            .ifPresent(found -> written.put(service, new WrittenFiles(queries).of(found, asked)));
      }
    }
    return written;
  }

  /** Empty with containerd's image store, which lists every image's own id as a digest. */
  private static Optional<Boolean> isFromRegistry(String image, JsonNode inspection) {
    List<String> digests = ImageNames.digests(inspection, image);
    return digests.stream().anyMatch(digest -> digest.endsWith("@" + EngineAnswers.id(inspection)))
        ? Optional.empty()
        : Optional.of(!digests.isEmpty());
  }

  /** Lists all volumes only if a name was not found locally: the engine must ask its plugins. */
  private List<JsonNode> remoteVolumes(DataQuery query, List<VolumeCopy> local) {
    Set<String> notFound = new HashSet<>(query.volumes());
    notFound.removeIf(name -> name.isEmpty() || name.endsWith("."));
    local.forEach(copy -> notFound.remove(copy.name()));
    return notFound.isEmpty()
        ? List.of()
        : queries.volumes().stream()
            .filter(
                volume -> !volume.path("Driver").asText("").equals("local") || !isOnOwnDisk(volume))
            .filter(volume -> notFound.contains(volume.path("Name").asText("")))
            .toList();
  }

  /** A volume that a person has created is meant as it is. */
  private static Map<String, String> settings(DataQuery query, Stream<JsonNode> volumes) {
    Map<String, String> settings = new TreeMap<>();
    volumes.forEach(volume -> {
      String name = volume.path("Name").asText("");
      if (query.volumes().contains(name) && volume.path("Labels").has(Labels.STACK)) {
        Map<String, String> options = new TreeMap<>();
        volume.path("Options").forEachEntry((key, value) -> options.put(key, value.asText("")));
        settings.put(name, DataReport.settingsOf(volume.path("Driver").asText(""), options));
      }
    });
    return settings;
  }

  private static boolean isOnOwnDisk(JsonNode volume) {
    return MountKind.isLocalType(volume.at("/Options/type").asText(""));
  }

  /** Returns the volume's directory. Empty for a device, which is mounted only while in use. */
  private static Optional<String> directoryOf(JsonNode volume) {
    JsonNode device = volume.at("/Options/device");
    boolean isBind = volume.at("/Options/o").asText("").contains("bind");
    return Optional.of((isBind ? device : volume.path("Mountpoint")).asText(""))
        .filter(path -> path.startsWith("/") && (isBind || device.isMissingNode()))
        .map(LocalData::normalized);
  }

  /** The image's {@code VOLUME}s that a mount can cover; empty if the engine lacks the image. */
  Optional<List<String>> volumesOf(String image) {
    return inspect(image).map(EngineDisks::volumesIn);
  }

  private static List<String> volumesIn(JsonNode image) {
    return image.at("/Config/Volumes").properties().stream()
        .map(entry -> LocalData.normalized(entry.getKey()))
        .filter(target -> target.startsWith("/"))
        .distinct()
        .sorted()
        .toList();
  }

  private Optional<JsonNode> inspect(String image) {
    try {
      return Optional.of(image).filter(IMAGE.asMatchPredicate()).flatMap(queries::image);
    } catch (EngineFailure.Unclear e) {
      if (e.getCause() instanceof DockerException refused
          && refused.getHttpStatus() == BAD_REQUEST) {
        return Optional.empty(); // no image can have that name
      }
      throw e;
    }
  }

  /** Translates an entry of the engine's container list. */
  static DataUser user(JsonNode summary) {
    return user(summary, EngineAnswers.isRunning(summary));
  }

  private static DataUser user(JsonNode summary, boolean running) {
    JsonNode labels = summary.path("Labels");
    boolean task = ContainerName.isTaskContainer(summary);
    String project = labels.path(task ? Labels.STACK : "com.docker.compose.project").asText("");
    // A link adds a name of the form /other/alias.
    String name =
        summary
            .path("Names")
            .valueStream()
            .map(JsonNode::asText)
            .filter(one -> one.lastIndexOf('/') == 0)
            .map(one -> one.substring(1))
            .findFirst()
            .orElse(EngineAnswers.id(summary));
    return new DataUser(
        name,
        running,
        task ? labels.path(ContainerName.TASK_LABEL).asText("") : "",
        project,
        task
            ? StackName.shortName(project, labels.path(SERVICE).asText(""))
            : labels.path("com.docker.compose.service").asText(""),
        mounts(summary),
        Optional.ofNullable(labels.path("com.docker.compose.project.working_dir").textValue()));
  }

  /**
   * Returns the volumes of an inspected task container that its spec does not name. An image's
   * {@code /tmp} is left out, unless the slot keeps it.
   */
  static List<String> unnamedVolumes(JsonNode container) {
    Optional<String> service = Optional.of(container.at("/Config/Labels").path(SERVICE).asText(""));
    JsonNode requested = container.at("/HostConfig/Mounts");
    List<String> sources = requested.findValuesAsText("Source");
    boolean mountsScratch =
        requested.findValuesAsText("Target").stream().anyMatch(AnonymousVolumes::isScratch);
    return mounts(container).stream()
        .filter(mount ->
            mount.anonymous()
                ? !sources.contains(mount.source())
                    && (mountsScratch || !AnonymousVolumes.isScratch(mount.target()))
                : AnonymousVolumes.serviceOf(mount.source()).equals(service))
        .map(UsedMount::source)
        .toList();
  }

  private static List<UsedMount> mounts(JsonNode container) {
    List<UsedMount> mounts = new ArrayList<>();
    for (JsonNode mount : container.path("Mounts")) {
      String type = mount.path("Type").asText("");
      if (type.equals("volume") || type.equals("bind")) {
        String source =
            LocalData.normalized(mount.path(type.equals("bind") ? "Source" : "Name").asText(""));
        mounts.add(
            new UsedMount(
                source,
                mount.path("Destination").asText(""),
                mount.path("RW").asBoolean(true),
                AnonymousVolumes.isEngineName(source)));
      }
    }
    mounts.sort(Comparator.comparing(UsedMount::target));
    return mounts;
  }
}
