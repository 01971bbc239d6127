package dev.waggle.model.policy;

import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.validation.ImageReference;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Knows a database server by the place where it mounts its files, so also in an image of one's own.
 * Its lock file does not stop a second container, which has other process ids.
 */
public final class DatabaseServer {
  private static final Pattern DIRECTORIES =
      Pattern.compile(
          "/var/lib/postgresql(/(data|\\d+)(/.*)?)?|/home/postgres/pgdata(/data)?|/data/db"
              + "|/var/lib/(mysql|mongodb|redis|clickhouse|cassandra|influxdb2?|rabbitmq|etcd|kafka/data)"
              + "|/bitnami/(postgresql|mysql|mariadb|mongodb|redis|valkey)(/data)?"
              + "|/var/opt/mssql(/data)?|/usr/share/(elasticsearch|opensearch)/data"
              + "|/opt/couchdb/data|/cockroach/cockroach-data");

  private static final Pattern IMAGES =
      Pattern.compile(
          "(.*/)?(postgres|postgis|pgvector|timescaledb|mysql|mariadb|mongo|redis|redis-stack(-server)?|valkey|keydb|neo4j)");

  private static final Pattern CHOSEN_DIRECTORY =
      Pattern.compile("(?:^PGDATA=|--datadir[= ]|--dbpath[= ])(/[^\\s'\"]*)");

  private DatabaseServer() {}

  /**
   * Returns the mount of a server's files, if tasks of all slots on one node would get the same.
   */
  public static Optional<Mount> files(TaskSpec task) {
    return mounts(task).stream().filter(DatabaseServer::isCommon).findFirst();
  }

  /** Returns the mounts that have a server's files. */
  public static List<Mount> mounts(TaskSpec task) {
    ContainerSpec container = task.containerOrEmpty();
    return container.mountsOrEmpty().stream()
        .filter(Mount::isWritable)
        .filter(mount -> isDirectory(container, LocalData.normalized(mount.target().orElse(""))))
        .toList();
  }

  /**
   * Says why the spec's tasks could be several servers on the same files, and what to do.
   *
   * @param nodesShare whether all nodes see one copy of a local volume or path
   */
  public static Optional<String> secondServer(ServiceSpec spec, boolean nodesShare) {
    if (DataPolicy.of(spec).maxTasks() <= 1) {
      return Optional.empty();
    }
    return files(spec.taskTemplateOrEmpty())
        .filter(mount -> nodesShare || isEverywhere(mount) || mayShareNode(spec))
        .map(mount ->
            "a second database server on %s would corrupt its files: set replicas to 1, and remove any autoscaling or global mode. For a cluster, give each replica its own volume, with {{.Task.Slot}} in the volume's name"
                .formatted(mount.source().orElse("")));
  }

  /** Whether a server's files may be in its image's {@code VOLUME}, which a spec does not show. */
  public static boolean hasImage(TaskSpec task) {
    return hasImage(task.containerOrEmpty());
  }

  private static boolean mayShareNode(ServiceSpec spec) {
    return spec.isReplicated()
        && spec.taskTemplateOrEmpty().placementOrDefault().maxReplicasOrZero() != 1
        && !spec.hasFixedHostPort();
  }

  private static boolean isEverywhere(Mount mount) {
    return MountKind.of(mount) == MountKind.OFF_DISK && !mount.source().orElse("").contains("{{");
  }

  private static boolean isCommon(Mount mount) {
    String source = mount.source().orElse("");
    return !source.isEmpty()
        && !source.contains(".Task.")
        && !mount.isCluster()
        && !mount.driverOption("type").equals("tmpfs");
  }

  /** Whether a server has its files in what is mounted at this path. */
  public static boolean isDirectory(ContainerSpec container, String target) {
    Optional<String> chosen =
        Stream.concat(
                container.env().orElse(List.of()).stream(),
                Stream.of(container.command(), container.args())
                    .map(words -> String.join(" ", words.orElse(List.of()))))
            .flatMap(text -> CHOSEN_DIRECTORY.matcher(text).results())
            .map(match -> match.group(1))
            .findFirst();
    return chosen.filter(directory -> LocalData.isWithin(directory, target)).isPresent()
        || DIRECTORIES.matcher(target).matches()
        // Many other programs use /data, too.
        || (target.equals("/data") && hasImage(container));
  }

  private static boolean hasImage(ContainerSpec container) {
    return container
        .image()
        .flatMap(ImageReference::repository)
        .filter(IMAGES.asMatchPredicate())
        .isPresent();
  }
}
