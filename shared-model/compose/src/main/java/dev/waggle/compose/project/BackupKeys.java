package dev.waggle.compose.project;

import dev.waggle.compose.project.BackupKey.Place;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Expands each {@code x-waggle-backup} of the merged files to a job of the recipe {@code backup}.
 *
 * @param isActive whether a service's profiles let it be deployed
 */
record BackupKeys(
    Assembly assembly, Scope scope, String stack, Node root, Predicate<Node> isActive) {

  private static final int MAX_KEYS = 50;

  /** The name of the secret with the repository's keys, and of a network that reaches it. */
  private static final String BACKUP = "backup";

  void expand() {
    List<Node> services = Forms.entries(root, "services");
    Set<Integer> takenMinutes = new HashSet<>();
    Set<String> jobs = new HashSet<>();
    for (BackupKey key : keys(services)) {
      // --only names the jobs that it leaves out.
      Optional<Node> namesake = key.section(root, "services").get(key.job());
      if (!jobs.add(key.job())
          || namesake.filter(one -> !isLeftOut(one) || one.entries().size() > 1).isPresent()) {
        throw new LoadException(
            key.node(),
            "adds the job %s, and another service or key has that name: remove or rename one"
                .formatted(key.job()));
      }
      Node job = job(key, services, namesake, key.chooseMinute(stack, takenMinutes));
      key.section(root, "services").put(key.job(), job);
    }
  }

  /** Returns the databases' keys first. The order of the file does not count. */
  private List<BackupKey> keys(List<Node> services) {
    List<BackupKey> keys = new ArrayList<>();
    Set<String> paths = new HashSet<>();
    for (Node service : services) {
      BackupKey.take(service, Place.SERVICE, service.name()).ifPresent(keys::add);
      for (Node mount : Forms.items(service, "volumes")) {
        String path = source(mount);
        if (Forms.text(mount, "type").equals("bind")) {
          // Services may share the mount through an anchor.
          BackupKey.take(mount, Place.BIND, path.substring(path.lastIndexOf('/') + 1))
              .filter(key -> paths.add(source(key.owner())))
              .ifPresent(keys::add);
        }
      }
    }
    Forms.entries(root, "volumes")
        .forEach(
            volume -> BackupKey.take(volume, Place.VOLUME, volume.name()).ifPresent(keys::add));
    if (keys.size() > MAX_KEYS) {
      throw new LoadException(
          keys.getLast().node(), "a stack can have " + MAX_KEYS + " backup jobs: split it");
    }
    keys.sort(Comparator.comparing(BackupKey::place).thenComparing(BackupKey::job));
    return keys;
  }

  private Node job(BackupKey key, List<Node> services, Optional<Node> leftOut, int minute) {
    LoadContext context = scope.context();
    Optional<BackedUpDatabase> database =
        key.place() == Place.SERVICE
            ? Optional.of(BackedUpDatabase.of(key, services))
            : Optional.empty();
    Node own = key.mapping();
    List<Node> users = database.isPresent() ? List.of(key.owner()) : addFiles(key, services, own);
    leftOut
        .map(List::of)
        .or(() -> profiled(users))
        .ifPresent(all -> own.put("profiles", profiles(own, all)));
    join(key, own, database.map(BackedUpDatabase::networks).orElse(List.of()));
    if (!isActive.test(own)) {
      // So the deploy needs no keys for it.
      own.put("secrets", Forms.list(own, List.of(own.withText(BACKUP))));
      return own;
    }
    database.ifPresent(it -> {
      new ServiceFiles(context, assembly.variablesOf(it.server())).inline(it.server());
      it.addTo(own, context.budget);
    });
    Node environment = key.section(own, "environment");
    // Also if it is empty: the leader adds the jobs that it has seen.
    environment.put(BackupJob.FORMERLY, own.withText(key.formerly(stack)));
    key.keep().ifPresent(keep -> environment.put("BACKUP_KEEP", own.withText(keep)));
    key.section(own, "deploy")
        .put(
            "labels",
            key.mapping(
                Label.CRON.key(),
                key.cron(minute),
                Label.CRON_VERIFY.key(),
                (minute + 17) % 60 + " 4 * * 0"));
    Merger merger = new Merger(context, Dialect.COMPOSE);
    Node job =
        merger.mergeInto(
            recipe(key, database.map(BackedUpDatabase::kind).orElse("files")), own, Merger.SERVICE);
    key.node()
        .get("job")
        .ifPresent(more -> merger.mergeInto(job, Forms.mapping(more), Merger.SERVICE));
    database.ifPresent(it -> it.requireName(job, context.notes));
    return job;
  }

  /** Returns the recipe's job, and defines its secret unless the files do. */
  private Node recipe(BackupKey key, String kind) {
    Node document = key.mapping();
    key.section(document, "services", key.job())
        .put("extends", key.mapping("file", "waggle:backup", "service", kind));
    key.section(document, "secrets").put(BACKUP, key.mapping("file", BackupJob.KEYS_FILE));
    Node merged = assembly.merge(List.of(document), scope, Dialect.COMPOSE);
    if (!key.section(root, "secrets").has(BACKUP)) {
      key.section(root, "secrets").put(BACKUP, key.section(merged, "secrets", BACKUP));
    }
    Node job = key.section(merged, "services", key.job());
    // The deploy pins it with the other users of its data, and so not on a file server.
    List.of(Label.VOLUMES, Label.VOLUMES_BINDS)
        .forEach(label -> key.section(job, "deploy", "labels").remove(label.key()));
    return job;
  }

  /** Mounts the volume or the path in the job. Returns the services that mount it, too. */
  private List<Node> addFiles(BackupKey key, List<Node> services, Node job) {
    boolean isBind = key.place() == Place.BIND;
    String source = isBind ? source(key.owner()) : key.owner().name();
    Node own =
        key.mapping(
            "type", isBind ? "bind" : "volume", "source", source, "target", BackupJob.TARGET);
    job.put("volumes", Forms.list(job, List.of(own)));
    List<Node> users = new ArrayList<>();
    for (Node service : services) {
      for (Node mount : Forms.items(service, "volumes")) {
        if (source(mount).equals(source)) {
          users.add(service);
          refuseServer(key, service, mount);
        }
      }
    }
    return users;
  }

  private static void refuseServer(BackupKey key, Node service, Node mount) {
    List<String> variables =
        service.get("environment").map(Forms::pairs).map(Node::entries).orElse(List.of()).stream()
            .map(variable -> variable.name() + "=" + variable.text())
            .toList();
    ContainerSpec container =
        ContainerSpec.of(Forms.text(service, "image"))
            .withEnv(variables)
            .withCommand(Forms.items(service, "command").stream().map(Node::text).toList());
    if (DatabaseServer.isDirectory(container, LocalData.normalized(Items.target(mount)))) {
      throw new LoadException(
          key.node(),
          "a copy of a running database's files may not start: move the key to the service %s. If that is not PostgreSQL, MySQL or MariaDB, let it write dumps to another volume, and save that"
              .formatted(Notes.name(service.name())));
    }
  }

  private static String source(Node mount) {
    return LocalData.normalized(mount.get("source").orElse(mount).text().split(":", 2)[0]);
  }

  /** Returns the users if each needs a profile. {@code --only} chooses each job by its own name. */
  private static Optional<List<Node>> profiled(List<Node> users) {
    return users.stream()
            .anyMatch(user -> Forms.items(user, "profiles").isEmpty() || isLeftOut(user))
        ? Optional.empty()
        : Optional.of(users);
  }

  private static Node profiles(Node job, List<Node> services) {
    return Forms.list(
        job,
        services.stream()
            .flatMap(service -> Forms.names(service, "profiles").stream())
            .distinct()
            .map(job::withText)
            .toList());
  }

  private static boolean isLeftOut(Node service) {
    return Forms.names(service, "profiles").contains(StackSource.LEFT_OUT);
  }

  /** Internal networks lead to no bucket, so a job that has only those gets one more. */
  private void join(BackupKey key, Node job, List<String> networks) {
    List<String> all = new ArrayList<>(networks.isEmpty() ? List.of("default") : networks);
    if (all.stream().allMatch(this::isInternal)) {
      all.add(BACKUP);
      key.section(root, "networks", BACKUP);
    }
    job.put("networks", Forms.list(job, all.stream().map(job::withText).toList()));
  }

  private boolean isInternal(String network) {
    return root.get("networks").flatMap(all -> all.get(network)).stream()
        .anyMatch(definition -> Forms.text(definition, "internal").matches("(?i)true|y|yes|on"));
  }
}
