package dev.waggle.model.validation;

import static dev.waggle.model.validation.Checks.first;
import static dev.waggle.model.validation.Checks.when;
import static dev.waggle.model.validation.Violation.bad;

import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.CredentialSpec;
import dev.waggle.model.spec.container.Privileges;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.ResolutionMode;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.spec.service.UpdateOrder;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The errors of Docker's conversion of a service for SwarmKit, such as unknown enum values. */
final class ServiceConversion {
  private static final Set<String> PROPAGATIONS =
      Set.of("private", "rprivate", "shared", "rshared", "slave", "rslave");

  private ServiceConversion() {}

  static Optional<Violation> fault(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    return first(
        () -> runtime(task),
        () -> task.containerSpec().flatMap(ServiceConversion::container),
        () -> task.restartPolicy().flatMap(ServiceConversion::restart),
        () -> spec.updateConfig().flatMap(ServiceConversion::update),
        () -> spec.rollbackConfig().flatMap(ServiceConversion::update),
        () -> spec.endpointSpec().flatMap(ServiceConversion::endpoint));
  }

  private static Optional<Violation> runtime(TaskSpec task) {
    String runtime = task.runtime().orElse("");
    if (runtime.isEmpty() || runtime.equals("container")) {
      return when(task.containerSpec().isEmpty(), () -> bad("mismatched Runtime and *Spec fields"));
    }
    if (!runtime.equals("plugin")) {
      return Optional.of(bad("unsupported runtime"));
    }
    return Optional.of(
        task.pluginSpec().isEmpty()
            ? bad("mismatched Runtime and *Spec fields")
            : new Violation(
                Violation.Kind.UNIMPLEMENTED,
                "plugin services are not supported: run docker plugin install on each node"));
  }

  private static Optional<Violation> container(ContainerSpec container) {
    return first(
        () ->
            container
                .privileges()
                .flatMap(Privileges::credentialSpec)
                .flatMap(ServiceConversion::credentials),
        () -> firstOf(container.configsOrEmpty(), ServiceConversion::config),
        () -> firstOf(container.mountsOrEmpty(), ServiceConversion::mount));
  }

  private static <T> Optional<Violation> firstOf(
      List<T> all, Function<T, Optional<Violation>> check) {
    return all.stream().map(check).flatMap(Optional::stream).findFirst();
  }

  private static Optional<Violation> credentials(CredentialSpec spec) {
    List<String> sources = new ArrayList<>();
    spec.config().filter(t -> !t.isEmpty()).ifPresent(_ -> sources.add("\"config\""));
    spec.file().filter(t -> !t.isEmpty()).ifPresent(_ -> sources.add("\"file\""));
    spec.registry().filter(t -> !t.isEmpty()).ifPresent(_ -> sources.add("\"registry\""));
    String prefix = "invalid CredentialSpec: ";
    if (sources.isEmpty()) {
      return Optional.of(
          bad(
              prefix
                  + "must either provide \"file\", \"registry\", or \"config\" for credential"
                  + " spec"));
    }
    return when(
        sources.size() > 1, () -> bad(prefix + "cannot specify both " + listSources(sources)));
  }

  private static String listSources(List<String> sources) {
    String names =
        sources.size() == 2
            ? sources.get(0) + " and " + sources.get(1)
            : sources.get(0) + ", " + sources.get(1) + ", and " + sources.get(2);
    return names + " credential specs";
  }

  private static Optional<Violation> config(ConfigReference reference) {
    boolean file = reference.file().isPresent();
    boolean runtime = reference.runtime().isPresent();
    return first(
        () ->
            when(
                file && runtime, () -> bad("invalid Config: cannot specify both File and Runtime")),
        () ->
            when(
                !file && !runtime,
                () -> bad("invalid Config: either File or Runtime should be set")));
  }

  private static Optional<Violation> mount(Mount mount) {
    String propagation = mount.bindOptions().flatMap(o -> o.propagation()).orElse("");
    return first(
        () ->
            when(
                // An engine can mount an image, but Docker's swarm cannot.
                mount.kind().filter(kind -> kind != MountType.IMAGE).isEmpty(),
                () -> bad("invalid MountType: " + GoText.quoted(mount.type().orElse("")))),
        () ->
            when(
                !propagation.isEmpty()
                    && !PROPAGATIONS.contains(propagation.toLowerCase(Locale.ROOT)),
                () -> bad("invalid MountPropagation: " + GoText.quoted(propagation))));
  }

  private static Optional<Violation> restart(RestartPolicy policy) {
    String condition = policy.condition().orElse("");
    return when(
        !condition.isEmpty() && RestartCondition.fromApi(condition).isEmpty(),
        () -> bad("invalid RestartCondition: " + GoText.quoted(condition)));
  }

  private static Optional<Violation> update(UpdateConfig config) {
    String action = config.failureAction().orElse("");
    String order = config.order().orElse("");
    return first(
        () ->
            when(
                !action.isEmpty() && FailureAction.fromApi(action).isEmpty(),
                () -> bad("unrecognized update failure action " + action)),
        () ->
            when(
                !order.isEmpty() && UpdateOrder.fromApi(order).isEmpty(),
                () -> bad("unrecognized update order " + order)));
  }

  private static Optional<Violation> endpoint(EndpointSpec endpoint) {
    String mode = endpoint.mode().orElse("");
    return when(
        !mode.isEmpty() && ResolutionMode.fromApi(mode).isEmpty(),
        () -> bad("invalid resolution mode: " + GoText.quoted(mode)));
  }
}
