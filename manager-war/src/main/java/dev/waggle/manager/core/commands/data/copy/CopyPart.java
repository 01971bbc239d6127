package dev.waggle.manager.core.commands.data.copy;

import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.BackupJobs.Saver;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.DataHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A backup job of one stack, turned to the same database or volume of another.
 *
 * @param name the target's database service, volume or path
 * @param job the job's spec, with the target's login or mount
 * @param servers the target's services through which the data is loaded
 * @param locations where the replaced data lies
 */
record CopyPart(
    Saver saver, String name, ServiceSpec job, List<Service> servers, List<String> locations) {

  /** All that the job takes from the target, whose key may set any variable. */
  private static final Pattern LOGIN =
      Pattern.compile("(POSTGRES|MYSQL|MARIADB)_(USER|DB|DATABASE|(ROOT_)?PASSWORD)(_FILE)?");

  /** The job's other ways to name the original's server or account. */
  private static final Pattern CONNECTION =
      Pattern.compile("PG(HOST|HOSTADDR|SERVICE|USER|PASSWORD|DATABASE)|MYSQL_(HOST|PWD)");

  private static final List<String> DATABASE =
      List.of("POSTGRES_DB", "MARIADB_DATABASE", "MYSQL_DATABASE", "PGDATABASE");

  /** Empty if the target has no such database or volume. */
  static Optional<CopyPart> of(Saver saver, Stack from, Stack into) {
    return saver.job().isDatabase() ? database(saver, from, into) : files(saver, from, into);
  }

  /** The target's volume is the one that its service of the same name mounts in the same place. */
  private static Optional<CopyPart> files(Saver saver, Stack from, Stack into) {
    for (Service original : from.services()) {
      for (Mount saved : container(original).mountsOrEmpty()) {
        if (saver.source().equals(Optional.of(source(original, saved)))) {
          for (Service user : namesake(original, from, into).stream().toList()) {
            for (Mount mount : container(user).mountsOrEmpty()) {
              if (mount.target().equals(saved.target()) && !source(user, mount).isEmpty()) {
                return Optional.of(files(saver, user, mount));
              }
            }
          }
        }
      }
    }
    return Optional.empty();
  }

  private static CopyPart files(Saver saver, Service user, Mount mount) {
    Mount saved = saver.job().files().orElseThrow();

    Mount data =
        mount
            .withSource(Optional.of(source(user, mount)))
            .withTarget(saved.target())
            .withReadOnly(Optional.empty())
            .withVolumeOptions(mount.volumeOptions().map(own -> own.withSubpath(saver.subpath())));
    ServiceSpec job = saver.service().spec();
    Map<String, String> labels = new TreeMap<>(job.labelsOrEmpty());
    labels.put(
        Label.VOLUMES.key(),
        user.dataPolicy().ignoresPins() ? VolumeRules.PER_NODE : VolumeRules.PINNED);
    TaskSpec task =
        job.taskTemplateOrEmpty()
            .withPlacement(Stopped.start(user.spec()).taskTemplateOrEmpty().placement())
            .withContainerSpec(
                container(saver.service())
                    .withMounts(
                        Stream.concat(
                                otherMounts(saver).filter(one -> !one.equals(saved)),
                                Stream.of(data))
                            .toList()));
    return new CopyPart(
        saver,
        source(user, mount),
        job.withLabels(labels).withTaskTemplate(task),
        List.of(),
        DataUse.location(user.spec(), mount, 1).stream().toList());
  }

  /** Such as a certificate. The run must not be able to write anything of the original. */
  private static Stream<Mount> otherMounts(Saver saver) {
    return container(saver.service()).mountsOrEmpty().stream()
        .filter(mount -> !mount.isWritable() || mount.source().orElse("").isEmpty());
  }

  private static Optional<CopyPart> database(Saver saver, Stack from, Stack into) {
    // With the replicated database the job calls a proxy, and the members have the login.
    Optional<Service> called = saver.called().flatMap(one -> namesake(one, from, into));
    return Stream.concat(
            called.stream(), saver.server().flatMap(one -> namesake(one, from, into)).stream())
        // Any other service may be a proxy that leads to the original.
        .filter(server -> called.isPresent() && isDatabase(server))
        .findFirst()
        .map(server -> database(saver, called.orElseThrow(), server, into.state()));
  }

  private static CopyPart database(
      Saver saver, Service called, Service server, ClusterState state) {
    ContainerSpec own = container(saver.service());
    List<String> env = new ArrayList<>(own.env().orElse(List.of()));
    env.removeIf(
        entry -> LOGIN.matcher(key(entry)).matches() || CONNECTION.matcher(key(entry)).matches());
    env.add(
        (saver.job().kind() == BackupJob.Kind.MYSQL ? "MYSQL_HOST=" : "PGHOST=") + called.name());
    List<SecretReference> secrets = new ArrayList<>(own.secretsOrEmpty());
    for (String entry : container(server).env().orElse(List.of())) {
      String key = key(entry);
      if (LOGIN.matcher(key).matches() && key.endsWith("_FILE")) {
        secrets.add(secretAt(key, server, state));
        env.add("%s=/run/secrets/target_%1$s".formatted(key));
      } else if (LOGIN.matcher(key).matches()) {
        env.add(entry);
      }
    }
    // A job for a further database of the server keeps that name.
    databaseOf(own)
        .filter(
            name -> !databaseOf(container(saver.server().orElseThrow())).equals(Optional.of(name)))
        .ifPresent(name -> DATABASE.forEach(key -> env.add(key + "=" + name)));
    ServiceSpec job = saver.service().spec();
    TaskSpec task =
        job.taskTemplateOrEmpty()
            .withNetworks(networks(saver, called))
            .withContainerSpec(
                own.withEnv(env)
                    .withSecrets(Optional.of(secrets))
                    .withMounts(otherMounts(saver).toList()));
    return new CopyPart(
        saver,
        called.name(),
        job.withTaskTemplate(task),
        List.of(called, server),
        DataUse.writes(server.spec()).stream()
            .filter(write ->
                DatabaseServer.mounts(server.spec().taskTemplateOrEmpty()).stream()
                    .anyMatch(mount -> mount.target().equals(Optional.of(write.target()))))
            .map(DataHistory.Write::data)
            .toList());
  }

  /** The run leaves those of the original's database. Another may lead to the repository. */
  private static List<NetworkAttachmentConfig> networks(Saver saver, Service called) {
    Map<Optional<String>, NetworkAttachmentConfig> networks = new LinkedHashMap<>();
    saver.service().spec().taskNetworks().forEach(on -> networks.put(on.target(), on));
    saver.called().orElseThrow().spec().taskNetworks().forEach(on -> networks.remove(on.target()));
    called
        .spec()
        .taskNetworks()
        .forEach(on -> networks.put(on.target(), on.withDriverOpts(Optional.empty())));
    return List.copyOf(networks.values());
  }

  /**
   * The run sends the file to the target's server. So the target must not choose its path, nor fill
   * it by a template: either could give it the repository's keys.
   */
  private static SecretReference secretAt(String variable, Service server, ClusterState state) {
    ContainerSpec container = container(server);
    SecretReference used =
        container
            .variable(variable)
            .flatMap(container::secretAt)
            .filter(one ->
                UsedPayloads.secret(state, one)
                    .filter(secret -> secret.spec().templating().isEmpty())
                    .isPresent())
            .orElseThrow(() ->
                RejectedException.badParameter(
                    "%s of %s must name one of its secrets, without a template: change that, and deploy"
                        .formatted(variable, server.name())));
    FileTarget file =
        new FileTarget(
            Optional.of("target_" + variable),
            Optional.of("0"),
            Optional.of("0"),
            Optional.of(0444L),
            Extra.NONE);
    return new SecretReference(Optional.of(file), used.secretId(), used.secretName(), Extra.NONE);
  }

  private static Optional<String> databaseOf(ContainerSpec container) {
    return Stream.concat(DATABASE.stream(), Stream.of("POSTGRES_USER"))
        .flatMap(key -> container.variable(key).stream())
        .filter(name -> !name.isEmpty())
        .findFirst();
  }

  static boolean isDatabase(Service service) {
    TaskSpec task = service.spec().taskTemplateOrEmpty();
    return !service.spec().isJob()
        && (DatabaseServer.hasImage(task) || !DatabaseServer.mounts(task).isEmpty());
  }

  private static Optional<Service> namesake(Service original, Stack from, Stack into) {
    return from.service(original.name())
        .flatMap(own -> into.service(into.name() + "_" + from.shortName(own.name())));
  }

  private static String source(Service service, Mount mount) {
    return LocalData.normalized(LocalData.sourceOf(service.name(), mount, 1));
  }

  private static String key(String entry) {
    return entry.split("=", 2)[0];
  }

  private static ContainerSpec container(Service service) {
    return service.spec().taskTemplateOrEmpty().containerOrEmpty();
  }
}
