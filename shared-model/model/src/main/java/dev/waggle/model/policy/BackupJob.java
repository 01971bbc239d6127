package dev.waggle.model.policy;

import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A job of the recipe {@code backup}. It is known by its spec, so a project's own copy counts, too.
 *
 * @param server the name by which it calls its database; empty for files
 * @param files the mount that it saves; empty for a database
 * @param hosts the restic hosts of its snapshots: its own, then those of the jobs that it replaces
 */
public record BackupJob(
    Kind kind, Optional<String> server, Optional<Mount> files, List<String> hosts) {

  /** The Compose key that adds such a job. */
  public static final String KEY = "x-waggle-backup";

  /** The variable with the names of the jobs that this one replaces, separated by spaces. */
  public static final String FORMERLY = "BACKUP_FORMERLY";

  /** The project's file with the address and the keys of the repository. */
  public static final String KEYS_FILE = "backup.env";

  public static final String TARGET = "/data";

  private static final int MAX_HOST = 50;

  /** The values of {@code BACKUP_KIND}. MariaDB has that of MySQL. */
  public enum Kind {
    FILES,
    POSTGRES,
    MYSQL
  }

  /** Returns the job that the spec describes. A one-off run of a job is none. */
  public static Optional<BackupJob> of(ServiceSpec spec) {
    if (!spec.isJob() || OneOff.is(spec.labelsOrEmpty())) {
      return Optional.empty();
    }
    ContainerSpec container = spec.taskTemplateOrEmpty().containerOrEmpty();
    // As in backup.sh. A copy of the project has the same variable, but not the same snapshots.
    String prefix =
        container
            .variable("BACKUP_STACK")
            .filter(name -> !name.isEmpty())
            .map(name -> host(name + "_"))
            .orElse("");
    Stream<String> former =
        container.variable(FORMERLY).stream()
            .flatMap(all -> Stream.of(all.split(" ")))
            .filter(name -> !name.isEmpty())
            .map(name -> name.startsWith(prefix) ? name : prefix + name);
    List<String> hosts =
        Stream.concat(spec.name().stream(), former).map(BackupJob::host).distinct().toList();
    return switch (container.variable("BACKUP_KIND").orElse("")) {
      case "postgres" -> Optional.of(database(Kind.POSTGRES, container.variable("PGHOST"), hosts));
      case "mysql" -> Optional.of(database(Kind.MYSQL, container.variable("MYSQL_HOST"), hosts));
      case "files" ->
          container.mountsOrEmpty().stream()
              .filter(mount -> LocalData.normalized(mount.target().orElse("")).equals(TARGET))
              .findFirst()
              .map(mount -> new BackupJob(Kind.FILES, Optional.empty(), Optional.of(mount), hosts));
      default -> Optional.empty();
    };
  }

  /** Whether the spec is that of a one-off run which replaces a volume's files. */
  public static boolean replacesFiles(ServiceSpec run) {
    ContainerSpec container = run.taskTemplateOrEmpty().containerOrEmpty();
    return OneOff.is(run.labelsOrEmpty())
        && isFilesJob(container)
        && container.args().orElse(List.of()).stream()
            .limit(1)
            .anyMatch(Set.of("restore", "copy")::contains);
  }

  /** Whether the container runs the script for files, as a job or as a run of one. */
  public static boolean isFilesJob(ContainerSpec container) {
    return container.variable("BACKUP_KIND").equals(Optional.of("files"))
        && container.command().orElse(List.of()).isEmpty();
  }

  private static BackupJob database(Kind kind, Optional<String> host, List<String> hosts) {
    String server = host.filter(name -> !name.isEmpty()).orElse("db");
    return new BackupJob(kind, Optional.of(server), Optional.empty(), hosts);
  }

  /** The restic host of a job with this name. */
  public static String host(String service) {
    return service.substring(0, Math.min(service.length(), MAX_HOST));
  }

  /** Whether {@link #KEY} has added the job. Those have {@link #FORMERLY}, if only empty. */
  public static boolean isOfKey(ServiceSpec spec) {
    return of(spec).isPresent()
        && spec.taskTemplateOrEmpty().containerOrEmpty().variable(FORMERLY).isPresent();
  }

  /** Whether both are backup jobs of one volume or path, or of one database of a server. */
  public static boolean saveTheSame(ServiceSpec one, ServiceSpec other) {
    return subject(one).isPresent() && subject(one).equals(subject(other));
  }

  private static Optional<List<Object>> subject(ServiceSpec spec) {
    ContainerSpec container = spec.taskTemplateOrEmpty().containerOrEmpty();
    // In the order in which the jobs look for the database's name.
    String database =
        Stream.of(
                "POSTGRES_DB",
                "PGDATABASE",
                "POSTGRES_USER",
                "PGUSER",
                "MARIADB_DATABASE",
                "MYSQL_DATABASE")
            .flatMap(name -> Stream.of(name, name + "_FILE"))
            .flatMap(name -> container.variable(name).stream())
            .filter(value -> !value.isEmpty())
            .findFirst()
            .orElse("postgres");
    return of(spec)
        .map(job ->
            job.isDatabase()
                ? List.of(job.kind, job.server, database)
                : List.of(job.files.flatMap(Mount::source).map(LocalData::normalized)));
  }

  public boolean isDatabase() {
    return kind != Kind.FILES;
  }
}
