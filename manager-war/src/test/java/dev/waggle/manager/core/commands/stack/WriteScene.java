package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.adapter.rest.stack.LogCodec;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.PolicyState;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.task.TaskState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The service {@code shop_web} in one mode, and every way to write its spec. */
final class WriteScene {
  static final String WEB = "shop_web";
  private static final String FILE =
      """
      services:
        db:
          image: db:1
          deploy: {mode: replicated-job, restart_policy: {condition: none}}
        web:
          image: web:%d
          secrets: [key]
          volumes: [%s]
          deploy:
            mode: %s
            labels: {%s}
            resources: {limits: {cpus: "0.1"}}
            %s
            %s
      secrets:
        key: {file: key.txt}
      volumes:
        data:
      """;

  final Shop shop = new Shop();
  final PolicyWorld world = shop.world;
  private final String mode;

  /** Deploys release 1, and logs in. */
  WriteScene(String mode, String labels) {
    this.mode = mode;
    world.withEmptyDisks();
    shop.isUnprotected = true; // only the labels of the scene, and no pins by default
    shop.deploy(file(1, labels));
    world.submit(update(web().spec(), Optional.of("login-1")));
    world.pass(2);
    world.end(world.running("shop_db"), TaskState.COMPLETE);
    world.pass(30);
  }

  /** Release n has the image web:n, and asks for n replicas. */
  String file(int release, String labels) {
    return FILE.formatted(
        release,
        labels.contains("pinned") ? "'data:/data'" : "",
        mode,
        labels,
        mode.equals("replicated") ? "replicas: " + release : "",
        mode.endsWith("job") ? "" : "update_config: {failure_action: rollback, parallelism: 0}");
  }

  Service web() {
    return world.stored(WEB);
  }

  /** The spec of that release, as a client would send it. */
  ServiceSpec spec(int release, String labels) {
    Draft draft = decide(ServiceCommands.remove(WEB), deploy(release, labels));
    return draft.state().serviceNamed(WEB).orElseThrow().spec();
  }

  /** Decides the commands in one round, and commits nothing. */
  Draft decide(Command<?>... commands) {
    Draft draft = new Draft(world.state());
    Stream.of(commands).forEach(command -> command.decide(draft, world.now()).orThrow());
    return draft;
  }

  /** The commands that write the service, by name. Those with a spec send release 3. */
  Map<String, Command<?>[]> writes(String labels) {
    ServiceSpec spec = spec(3, labels);
    Command<?> remove = ServiceCommands.remove(WEB);
    Command<?> create = ServiceCommands.create(spec, Optional.of("login-3"));
    Command<?> update = update(spec, Optional.empty());
    Command<?> force =
        new ServiceAdjustment(Optional.empty(), Optional.empty(), true, Optional.empty(), true)
            .command(WEB);
    Command<?> secret = SecretCommands.replace("shop_key", Shop.bytes("new"), Optional.empty());
    Map<String, Command<?>[]> writes = new LinkedHashMap<>();
    writes.put("create", round(remove, create));
    writes.put("create, force", round(remove, create, force));
    writes.put("update", round(update));
    writes.put("same spec", round(update(web().spec(), Optional.empty())));
    writes.put("force", round(force));
    if (mode.equals("replicated")) {
      writes.put("scale", round(scale(4)));
      writes.put("stop, scale", round(scale(0), scale(4)));
    }
    writes.put("secret", round(secret));
    writes.put("update, force, secret", round(update, force, secret));
    writes.put(
        "docker rollback",
        round(ServiceCommands.rollback(WEB, request(spec, Optional.of("login-3")))));
    writes.put("admin rollback", round(rollback(true)));
    writes.put("operator rollback", round(rollback(false)));
    writes.put("stack deploy", round(deploy(3, labels)));
    writes.put("stack rollback", round(stackRollback()));
    writes.put("remove, stack rollback", round(remove, stackRollback()));
    return writes;
  }

  private static Command<?>[] round(Command<?>... commands) {
    return commands;
  }

  Command<?> update(ServiceSpec spec, Optional<String> login) {
    return ServiceCommands.update(WEB, request(spec, login));
  }

  private ServiceUpdate request(ServiceSpec spec, Optional<String> login) {
    return new ServiceUpdate(web().version().index(), spec, login, ServiceUpdate.AuthFrom.SPEC);
  }

  static Command<?> scale(long replicas) {
    return new ServiceAdjustment(
            Optional.of(replicas), Optional.empty(), false, Optional.empty(), true)
        .command(WEB);
  }

  static Command<?> rollback(boolean administrator) {
    return new ServiceRollback(Optional.empty(), administrator).command(WEB);
  }

  private Command<?> deploy(int release, String labels) {
    return shop.command("shop", shop.request(file(release, labels)));
  }

  static Command<?> stackRollback() {
    return StackCommand.rollback(
        "shop",
        new RollbackRequest(Optional.of(1L), Optional.empty(), Optional.empty(), "")
            .withUseData(Optional.of(List.of("shop_data"))),
        (_, wanted) -> wanted,
        new LogCodec());
  }

  /** What writes decide about the service, as {@code name=value}. */
  List<String> facts(ClusterState state) {
    Service web = state.serviceNamed(WEB).orElseThrow();
    Service.Bookkeeping kept = web.bookkeeping();
    Map<String, Optional<?>> facts = new LinkedHashMap<>();
    facts.put("spec", Optional.of(show(web.spec(), kept.specVersion(), kept.registryAuth())));
    facts.put(
        "previous",
        web.previousSpec()
            .map(spec -> show(spec, kept.previousSpecVersion(), kept.previousRegistryAuth())));
    facts.put("status", web.updateStatus().map(status -> status.state().apiName()));
    facts.put("update", kept.updateRun().map(UpdateRun::number));
    facts.put(
        "run",
        web.jobStatus()
            .map(job -> job.jobIteration().index() + (web.isRunClosed() ? ",closed" : "")));
    facts.put("cron", web.cron().map(cron -> cron.run().isPresent() ? "running" : "idle"));
    facts.put("hold", web.hold().map(hold -> hold.previous() + "" + hold.unwritten()));
    facts.put("policies", kept.policy().map(policy -> show(policy.policies())));
    facts.put("over", kept.policy().map(PolicyState::writtenOver));
    facts.put(
        "tasks",
        Optional.of(state.tasksOf(web.id()).stream().filter(DesiredState::isWanted).count()));
    return facts.entrySet().stream()
        .map(fact -> fact.getKey() + "=" + fact.getValue().map(String::valueOf).orElse("-"))
        .toList();
  }

  private static String show(ServiceSpec spec, long version, Optional<String> login) {
    return spec.taskTemplateOrEmpty().containerOrEmpty().imageOrEmpty()
        + (spec.isReplicated() ? "x" + spec.replicas() : "")
        + ",v"
        + version
        + login.map(name -> "," + name).orElse("");
  }

  private static List<String> show(Policies policies) {
    return Stream.of(
            policies.rebalance().map(_ -> "rebalance"),
            policies.dependsOn().stream().findAny().map(_ -> "depends-on"),
            policies.cron().map(_ -> "cron"),
            Optional.of("pinned").filter(_ -> policies.pinned()),
            policies.run().map(_ -> "run"),
            policies.autoscale().map(_ -> "autoscale"))
        .flatMap(Optional::stream)
        .toList();
  }
}
