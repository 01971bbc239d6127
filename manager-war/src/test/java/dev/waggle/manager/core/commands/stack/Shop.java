package dev.waggle.manager.core.commands.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.host.LocalHost;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.adapter.rest.stack.StackRollback;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.SecretDrivers;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.TaskState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The stack {@code shop}, deployed from text as the REST resource does it. */
public final class Shop {
  static final String FILE =
      """
      services:
        db:
          image: db:1
        web:
          image: web:1
          environment: {TOKEN: "${TOKEN}"}
          secrets: [key]
          deploy: {replicas: 2}
      secrets:
        key: {file: key.txt}
      """;

  static final String WITH_JOB =
      """
      services:
        migrate:
          image: migrate:1
          deploy: {mode: replicated-job}
        web:
          image: web:1
          depends_on: [migrate]
      """;

  /** An option, a command, or a clause that begins with an order. */
  private static final Pattern REMEDY =
      Pattern.compile(
          " --\\w|\"(docker|waggle) |[.:;] (?i:add|change|choose|copy|correct|deploy|give|make|name|plan|publish|remove|rename|set|start|try|upgrade|write) ");

  public final PolicyWorld world = new PolicyWorld();
  public final Registry registry = new Registry();
  public final Disks disks = new Disks();
  public final Layers layers = new Layers();

  /** Whether a deploy adds no labels, as with Docker or an old version. */
  public boolean isUnprotected;

  /** Whether each request has {@code --no-prune}. */
  public boolean noPrune;

  /** Whether a person confirms the plans. */
  public boolean attended = true;

  public final Map<String, String> files =
      new TreeMap<>(Map.of("key.txt", "first-key", ".env", "TOKEN=first-token"));

  /** The files that a test has put into layers, each with its content for a digest. */
  public static final class Layers implements ImageFiles {
    public final Map<Blob, Map<String, String>> files = new HashMap<>();
    public final List<String> volumes = new ArrayList<>();

    @Override
    public List<String> volumes(ImageContent image) {
      return volumes;
    }

    @Override
    public Map<String, String> digests(List<Blob> layers, List<String> directories) {
      Map<String, String> all = new TreeMap<>();
      layers.forEach(layer -> all.putAll(files.getOrDefault(layer, Map.of())));
      all.keySet().removeIf(file -> directories.stream().noneMatch(file::startsWith));
      return all;
    }
  }

  /** Knows the digests that a test has pushed. */
  public static final class Registry implements HostEngine {
    final Map<String, String> digests = new ConcurrentHashMap<>();
    final Map<String, Optional<String>> asked = new ConcurrentHashMap<>();

    /** The error for a login, or for "" without one. */
    final Map<String, RegistryError> errors = new ConcurrentHashMap<>();

    public String push(String image, char digit) {
      digests.put(image, "sha256:" + String.valueOf(digit).repeat(64));
      return image + "@" + digests.get(image);
    }

    @Override
    public Map<String, Object> info() {
      return Map.of();
    }

    @Override
    public Optional<Map<String, Object>> version() {
      return Optional.empty();
    }

    @Override
    public SecretDrivers secretDrivers() {
      return new LocalHost(Optional.empty(), "host", Path.of("")).secretDrivers();
    }

    @Override
    public boolean isConfigured() {
      return !digests.isEmpty();
    }

    @Override
    public Answer manifest(String image, Optional<String> auth) {
      asked.put(image, auth);
      RegistryError error = errors.get(auth.orElse(""));
      if (error != null) {
        return new Failed(error, "its words");
      }
      return digests.containsKey(image)
          ? new Manifest(digests.get(image), List.of())
          : Failed.unavailable("timeout");
    }
  }

  public Shop() {
    NodeNetwork ready =
        EngineJson.log().fromJson("{\"Reported\":{\"Carries\":true}}", NodeNetwork.class);
    world.change(draft ->
        draft
            .state()
            .nodes()
            .forEach(node ->
                draft.put(
                    node.withBookkeeping(
                        node.bookkeeping()
                            .withNetwork(Optional.of(ready))
                            .withRelease(Optional.of(Release.CURRENT))))));
  }

  public Stack stack() {
    return new Stack(world.state(), "shop");
  }

  public DeployRequest request(String yaml) {
    Map<String, Payload> sent = new TreeMap<>(Map.of("compose.yaml", bytes(yaml)));
    files.forEach((path, text) -> sent.put(path, bytes(text)));
    return DeployRequest.of(KeptSource.NONE.source().withFiles(sent))
        .withNoPrune(Optional.of(true).filter(_ -> noPrune))
        .withStartStopped(Optional.of(attended));
  }

  public static Payload bytes(String text) {
    return Payload.of(text.getBytes(UTF_8));
  }

  public StackCommand command(String name, DeployRequest request) {
    StackFiles loaded = StackFiles.load(new Stack(world.state(), name), request);
    assertThat(loaded.refusal()).isEmpty();
    DesiredStack wanted = loaded.desired(registry, disks, layers);
    if (isUnprotected) {
      List<ServiceSpec> specs = new ArrayList<>(wanted.services());
      specs.replaceAll(spec -> {
        Map<String, String> labels =
            new TreeMap<>(
                loaded.loaded().service(spec.nameOrEmpty()).orElseThrow().labelsOrEmpty());
        labels.remove(Label.OWN_NAMES.key());
        return spec.withLabels(labels);
      });
      wanted =
          wanted.withServices(specs).withMemory(wanted.memory().withRules(StackMemory.AS_WRITTEN));
    }
    return loaded.command(wanted);
  }

  public StackPlan plan(String yaml) {
    StackCommand command = command("shop", request(yaml));
    return decide(
        (draft, now) -> Verdict.accepted(command.plan(draft, now)), new Draft(world.state()));
  }

  public StackCommand.Done submit(StackCommand command) {
    List<StackCommand.Done> done = new ArrayList<>();
    world.change(draft -> done.add(decide(command.by("anna @ " + Clusters.nodeId("n1")), draft)));
    return done.getFirst();
  }

  /** Whichever test provokes a refusal, it must say what resolves it. */
  private <R> R decide(Command<R> command, Draft draft) {
    try {
      return command.decide(draft, world.now()).orThrow();
    } catch (RejectedException refused) {
      if (!REMEDY.matcher(refused.rejection().reason()).find()) {
        throw new AssertionError("a refusal names no way out", refused);
      }
      throw refused;
    }
  }

  public StackCommand.Done deploy(DeployRequest request) {
    return submit(command("shop", request));
  }

  public StackPlan deploy(String yaml) {
    return deploy(request(yaml)).plan().orElseThrow();
  }

  /** Deploys, lets each job complete, and waits. */
  public void rollOut(String yaml) {
    deploy(yaml);
    world.pass(3);
    stack().services().stream()
        .filter(service -> service.spec().isJob())
        .map(job -> world.running(job.name()))
        .filter(tasks -> !tasks.isEmpty())
        .forEach(tasks -> world.end(tasks, TaskState.COMPLETE));
    converge();
  }

  public void converge() {
    world.pass(20);
    assertThat(status().state()).as("%s", status()).isEqualTo(Rollout.CONVERGED);
  }

  public StackPlan rollBack() {
    return rollBack("{}");
  }

  public StackPlan rollBack(String json) {
    return submit(
            new StackRollback(
                    stack(),
                    EngineJson.api()
                        .fromJson(json, RollbackRequest.class)
                        .withStartStopped(Optional.of(attended)),
                    Optional.empty(),
                    disks,
                    layers)
                .command())
        .plan()
        .orElseThrow();
  }

  /** The newest task of the service fails, once it runs. */
  public void crash(String service) {
    end(service, TaskState.FAILED);
  }

  void end(String service, TaskState how) {
    Supplier<Task> newest =
        () ->
            Collections.max(
                world.tasks(service),
                Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()));
    for (int second = 0; newest.get().state() != TaskState.RUNNING; second++) {
      assertThat(second).isLessThan(20);
      world.pass(1);
    }
    world.end(List.of(newest.get()), how);
  }

  /** As {@code docker service update --image}. */
  public void setImage(String service, String image) {
    ServiceSpec spec = world.stored(service).spec();
    TaskSpec task = spec.taskTemplateOrEmpty();
    world.deploy(
        spec.withTaskTemplate(task.withContainerSpec(task.containerOrEmpty().withImage(image))));
  }

  String image(String service) {
    return world.stored(service).spec().taskTemplateOrEmpty().containerOrEmpty().imageOrEmpty();
  }

  Secret key() {
    return world.state().secretNamed("shop_key").orElseThrow();
  }

  public StackStatus status() {
    return StackReport.status(stack());
  }

  public List<String> history() {
    return StackReport.history(stack()).stream()
        .map(row -> row.number() + " " + row.origin().apiName() + " " + row.state().apiName())
        .toList();
  }

  static List<String> lines(List<StackPlan.Change> changes) {
    return changes.stream()
        .map(change ->
            change.action().apiName()
                + " "
                + change.name()
                + change.fields().stream()
                    .map(field -> " " + field.name())
                    .collect(Collectors.joining()))
        .toList();
  }
}
