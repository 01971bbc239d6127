package dev.waggle.manager.core.deciders.orchestrator;

import static java.util.Comparator.comparing;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.Privileges;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.validation.SpecDefaults;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Whether two specs ask for the same task, however they are written. Clients rewrite what they were
 * not asked to change: {@code service update} sorts the mounts and {@code stack deploy} sends them
 * in the file's order, docker-py fills in defaults, and some lists come out of hash maps.
 */
public final class SpecEquivalence {
  private static final Privileges NO_PRIVILEGES =
      new Privileges(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Extra.NONE);
  private static final Comparator<PortConfig> PORTS =
      Comparator.comparingLong(PortConfig::targetPortOrZero)
          .thenComparing(PortConfig::protocolOrDefault)
          .thenComparing(PortConfig::publishModeOrDefault)
          .thenComparingLong(PortConfig::publishedPortOrZero);

  private SpecEquivalence() {}

  public static boolean sameButForPlacement(TaskSpec one, TaskSpec other) {
    // An update calls this for every task in every round, so detect the usual changes without
    // copying the specs.
    return one.forceUpdateOrZero() == other.forceUpdateOrZero()
        && one.containerOrEmpty().image().equals(other.containerOrEmpty().image())
        && (one.equals(other) || canonical(one).equals(canonical(other)));
  }

  public static boolean same(Optional<EndpointSpec> one, Optional<EndpointSpec> other) {
    return one.equals(other)
        || canonical(one.orElse(EndpointSpec.EMPTY))
            .equals(canonical(other.orElse(EndpointSpec.EMPTY)));
  }

  public static EndpointSpec canonical(EndpointSpec endpoint) {
    return endpoint
        .withMode(endpoint.modeOrDefault().apiName())
        .withPorts(sorted(endpoint.ports(), PORTS));
  }

  /** Returns the spec in canonical form, without its placement. */
  public static TaskSpec canonical(TaskSpec task) {
    TaskSpec filled = SpecDefaults.task(task).withPlacement(Placement.ANYWHERE);
    return filled.withContainerSpec(filled.containerSpec().map(SpecEquivalence::canonical));
  }

  private static ContainerSpec canonical(ContainerSpec container) {
    return container
        .withEnv(sorted(container.env(), comparing(SpecEquivalence::variable)))
        .withMounts(
            sorted(
                container
                    .mounts()
                    .map(all -> all.stream().map(SpecEquivalence::canonical).toList()),
                comparing(mount -> mount.target().orElse(""))))
        .withSecrets(sorted(container.secrets(), comparing(secret -> name(secret.file()))))
        .withConfigs(sorted(container.configs(), comparing(config -> name(config.file()))))
        .withPrivileges(Optional.of(canonical(container.privileges().orElse(NO_PRIVILEGES))));
  }

  /** Drops the consistency and unknown fields, as Docker Swarm does. Linux ignores the former. */
  private static Mount canonical(Mount mount) {
    return mount.withConsistency(Optional.empty()).withExtra(Extra.NONE);
  }

  /** Newer Docker CLIs send {@code NoNewPrivileges: false}, which older ones omit. */
  private static Privileges canonical(Privileges privileges) {
    return new Privileges(
        privileges.credentialSpec(),
        privileges.selinuxContext(),
        privileges.seccomp(),
        privileges.appArmor(),
        privileges.noNewPrivileges().filter(set -> set),
        privileges.extra());
  }

  private static String variable(String assignment) {
    int end = assignment.indexOf('=');
    return end < 0 ? assignment : assignment.substring(0, end);
  }

  private static String name(Optional<FileTarget> file) {
    return file.flatMap(FileTarget::name).orElse("");
  }

  /** Sorts stably, because the order of two entries with the same name decides which wins. */
  private static <T> Optional<List<T>> sorted(Optional<List<T>> list, Comparator<T> order) {
    return list.map(all -> all.stream().sorted(order).toList());
  }
}
