package dev.waggle.manager.core.deciders.oneoff;

import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Verification;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.policy.WriterIdentity;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.RunRequest;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Derives a one-off job from a service: the same container, with nothing that draws requests. */
public record OneOffSpec(ClusterState state, Service service, RunRequest request) {
  private static final RestartPolicy NO_RESTART =
      new RestartPolicy(
          Optional.of("none"), Optional.empty(), Optional.empty(), Optional.empty(), Extra.NONE);
  private static final Healthcheck NO_CHECK =
      new Healthcheck(
          Optional.of(List.of("NONE")),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Extra.NONE);

  /** An attached run may print a database dump: keep it from the disk and the console's viewers. */
  private static final Driver NO_LOG =
      new Driver(Optional.of("none"), Optional.empty(), Extra.NONE);

  /** A run that the leader makes by itself. It stays for a while after its end, for its logs. */
  static ServiceSpec detached(ClusterState state, Service job, String name, List<String> command) {
    RunRequest request =
        RunRequest.of(job.name(), command.toArray(String[]::new)).withDetach(true).withKeep(true);
    return new OneOffSpec(state, job, request)
        .named(name, new OneOffNode(state, job, Optional.empty()).choose().orThrow());
  }

  public ServiceSpec named(String name, Optional<Node> node) {
    TaskSpec template = service.spec().taskTemplateOrEmpty();
    // The node of the data may have no room for the service's CPU and memory a second time.
    Resources reserved =
        new Resources(
            Optional.empty(),
            Optional.empty(),
            template.reservations().genericResources(),
            Extra.NONE);
    TaskSpec task =
        template
            .withContainerSpec(container(template.containerOrEmpty()))
            .withRestartPolicy(NO_RESTART)
            .withPlacement(placement(template.placementOrDefault(), node))
            .withResources(
                template.resources().map(own -> own.withReservations(Optional.of(reserved))))
            .withLogDriver(request.detach() ? template.logDriver() : Optional.of(NO_LOG))
            .withNetworks(
                template.networksOrEmpty().stream()
                    .map(network -> network.withAliases(Optional.empty()))
                    .toList());
    return ServiceSpec.of(
            name, task, new ServiceMode.ReplicatedJob(Optional.of(1L), Optional.of(1L)))
        .withLabels(labels())
        .withEndpointSpec(EndpointSpec.EMPTY.withMode("dnsrr"));
  }

  private Map<String, String> labels() {
    Map<String, String> labels = new TreeMap<>(service.spec().labelsOrEmpty());
    Set<String> kept = new HashSet<>(Set.of(OneOff.INTO));
    service.policies().run().ifPresent(_ -> kept.add(Label.RUN.key()));
    if (isFromFile() && service.policies().pinned()) {
      // No deployed service may pin this data yet, and the next run or deploy must find it.
      kept.addAll(List.of(Label.VOLUMES.key(), Label.VOLUMES_BINDS.key()));
    }
    labels.keySet().retainAll(kept);
    if (isFromFile()) {
      labels.put(OneOff.STACK, service.stack().orElseThrow());
    }
    labels.put(OneOff.SERVICE, service.name());
    if (!service.dataPolicy().followsPins()) {
      labels.put(Label.VOLUMES.key(), VolumeRules.PER_NODE);
    }
    if (request.detach()) {
      labels.put(OneOff.DETACHED, request.keep() ? OneOff.KEEP : "remove");
    }
    if (!servedData().isEmpty()) {
      labels.put(OneOff.SERVER, "true");
    }
    if (isVerification()) {
      labels.put(OneOff.VERIFIES, service.key());
    } else if (isRunOfCronJob()) {
      labels.put(OneOff.RUN_OF, service.key());
    }
    request.size().ifPresent(size -> labels.put(OneOff.SIZE, size));
    return labels;
  }

  private boolean isFromFile() {
    return !state.services().contains(service.id());
  }

  /** Any override could make it do less than a scheduled run does. */
  private boolean hasNoOverride() {
    return request.entrypoint().isEmpty()
        && request.env().isEmpty()
        && request.user().isEmpty()
        && request.dir().isEmpty();
  }

  private boolean isVerification() {
    return request.command().equals(List.of(Verification.COMMAND))
        && hasNoOverride()
        && CronRuns.verifySchedule(service).isPresent();
  }

  /** Whether it does all that a scheduled run does. */
  private boolean isRunOfCronJob() {
    ServiceSpec spec = service.spec();
    String alias = spec.labelsOrEmpty().getOrDefault(Label.CRON_ALIAS.key(), "").strip();
    List<String> command = request.command();
    return service.cron().isPresent()
        && spec.modeOrDefault() instanceof ServiceMode.ReplicatedJob job
        && job.wantedTasks() == 1
        && hasNoOverride()
        && (command.isEmpty()
            || spec.taskTemplateOrEmpty().containerOrEmpty().args().equals(Optional.of(command))
            || (!alias.isEmpty() && command.equals(List.of(alias.split("\\s+")))));
  }

  private ContainerSpec container(ContainerSpec own) {
    Map<String, String> env = new LinkedHashMap<>();
    // A typed value is no template.
    Stream.concat(
            own.env().orElse(List.of()).stream(),
            request.env().stream().map(entry -> entry.replace("{{", "{{\"{{\"}}")))
        .forEach(entry -> env.put(entry.split("=", 2)[0], entry));
    return own.withCommand(
            request.entrypoint().isEmpty() ? own.command() : Optional.of(request.entrypoint()))
        .withArgs(hasOwnCommand() ? Optional.of(request.command()) : own.args())
        .withEnv(List.copyOf(env.values()))
        .withUser(request.user().or(own::user))
        .withDir(request.dir().or(own::dir))
        .withTty(Optional.of(request.tty()))
        .withOpenStdin(Optional.of(request.openStdin()))
        .withHealthcheck(Optional.of(NO_CHECK))
        // A hostname is also a DNS name, and would draw the service's requests.
        .withHostname(Optional.empty())
        .withMounts(own.mountsOrEmpty().stream().map(this::ofFirstSlot).toList());
  }

  private boolean hasOwnCommand() {
    return !request.command().isEmpty() || !request.entrypoint().isEmpty();
  }

  private Mount ofFirstSlot(Mount mount) {
    return mount.withSource(mount.source().map(_ -> LocalData.sourceOf(service.name(), mount, 1)));
  }

  private static Placement placement(Placement own, Optional<Node> node) {
    return own.withConstraints(
        Stream.concat(
                own.constraintsOrEmpty().stream(),
                node.map(one -> "node.id==" + one.id().value()).stream())
            .toList());
  }

  /** Says who runs the same program on data that the run would serve, as "db is using data". */
  public Optional<String> contestedData() {
    List<String> served = servedData();
    return state.tasks().stream()
        .filter(task ->
            !task.state().isTerminal()
                || (DesiredState.isWanted(task) && task.jobIteration().isEmpty()))
        .flatMap(task ->
            state.specOf(task).stream()
                .flatMap(spec ->
                    writableData(spec.serviceName(), spec.taskTemplate(), task.slot()).stream()
                        .filter(data -> served.contains(data) && runsSameProgram(spec))
                        .map(data -> spec.serviceName() + " is using " + data)))
        .findFirst();
  }

  /** Whether the other is this service, has its image, or has its name in another stack. */
  private boolean runsSameProgram(RetainedSpec other) {
    ServiceSpec spec = service.spec();
    LocalData any = LocalData.volume("");
    WriterIdentity own =
        WriterIdentity.of(service.name(), spec.labelsOrEmpty(), spec.taskTemplateOrEmpty(), any);
    WriterIdentity its =
        WriterIdentity.of(other.serviceName(), other.serviceLabels(), other.taskTemplate(), any);
    // A tool, such as a migration, shares the image of the application, but has its own command.
    ContainerSpec container = spec.taskTemplateOrEmpty().containerOrEmpty();
    ContainerSpec others = other.taskTemplate().containerOrEmpty();
    boolean isTool =
        (spec.isJob() || state.serviceNamed(service.name()).isEmpty())
            && !wordsOf(container).isEmpty()
            && !wordsOf(container).equals(wordsOf(others));
    return own.isDuplicateOf(its) || (own.hasImageOf(its) && !isTool);
  }

  private static List<String> wordsOf(ContainerSpec container) {
    return Stream.of(container.command(), container.args())
        .flatMap(words -> words.orElse(List.of()).stream())
        .toList();
  }

  /** The volumes and paths on which the run starts the service's own program. */
  private List<String> servedData() {
    return hasOwnCommand()
        ? List.of()
        : writableData(service.name(), service.spec().taskTemplateOrEmpty(), 1);
  }

  private static List<String> writableData(String service, TaskSpec task, long slot) {
    return task.containerOrEmpty().mountsOrEmpty().stream()
        .filter(Mount::isWritable)
        .filter(mount ->
            !MountKind.of(mount).isBind() || LocalData.of(service, mount, slot).isPresent())
        .map(mount -> LocalData.sourceOf(service, mount, slot))
        .filter(source -> !source.isEmpty())
        .toList();
  }
}
