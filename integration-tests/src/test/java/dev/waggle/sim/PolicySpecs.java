package dev.waggle.sim;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountBuilder;
import dev.waggle.sim.world.Dice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Random services with policies. Each keeps its order of updating, and fits on every node. */
record PolicySpecs(Dice dice) {
  static final String STACK = "shop";
  static final String SHARDS = "shards";

  /** The policies that a run can create services for. */
  enum Policy {
    REBALANCE,
    ORDER,
    CRON,
    PINS
  }

  List<ServiceSpec> of(Set<Policy> policies) {
    List<ServiceSpec> specs = new ArrayList<>();
    if (policies.contains(Policy.REBALANCE)) {
      specs.add(labelled(service("auto", 7), "rebalance", "auto"));
      specs.add(labelled(service("never", 3), "rebalance", "never"));
      specs.add(mounting(service("unsafe", 3), "cache"));
      List.of("a", "b", "c").forEach(name -> specs.add(service(name, dice.between(1, 3))));
    }
    boolean mixed = policies.size() > 1;
    if (policies.contains(Policy.ORDER)) {
      specs.add(inStack(mixed ? pinned(service("db", 1), "data") : service("db", 2), ""));
      specs.add(inStack(job("migrate", 1, 2), "db"));
      specs.add(inStack(service("app", 3), "db, migrate"));
      ServiceSpec proxy = service("proxy", 2);
      specs.add(
          inStack(dice.chance(0.3) ? proxy.withMode(new ServiceMode.Global()) : proxy, "app"));
    }
    if (policies.contains(Policy.CRON)) {
      specs.add(
          scheduled(
              mixed ? inStack(pinned(job("report", 1, 0), "data"), "db") : job("report", 3, 0)));
      specs.add(scheduled(job("prune", 1, 0).withMode(new ServiceMode.GlobalJob())));
    }
    if (policies.contains(Policy.PINS)) {
      specs.add(pinned(withOwnCommand(service("store", 2)), "data"));
      specs.add(pinned(job("backup", 1, 0), "data"));
      specs.add(pinned(service(SHARDS, 3), "shard-{{.Task.Slot}}"));
    }
    return specs;
  }

  ServiceSpec service(String name, long replicas) {
    UpdateConfig pace =
        UpdateConfig.DEFAULT
            .withOrder(dice.chance(0.6) ? "start-first" : "stop-first")
            .withParallelism(dice.between(1, 2))
            .withDelay(Duration.ofSeconds(dice.chance(0.2) ? 15 : 0));
    return ServiceSpec.of(
            name,
            TaskSpec.of(ContainerSpec.of("alpine:0")),
            new ServiceMode.Replicated(Optional.of(replicas)))
        .withUpdateConfig(
            pace.withFailureAction(dice.oneOf(List.of("pause", "rollback", "continue"))))
        .withRollbackConfig(pace);
  }

  static ServiceSpec job(String name, long completions, long attempts) {
    RestartPolicy restart =
        new RestartPolicy(
            Optional.of("on-failure"),
            Optional.empty(),
            Optional.of(attempts),
            Optional.empty(),
            Extra.NONE);
    return ServiceSpec.of(
        name,
        TaskSpec.of(ContainerSpec.of("alpine:0")).withRestartPolicy(restart),
        new ServiceMode.ReplicatedJob(
            Optional.of(Math.min(2, completions)), Optional.of(completions)));
  }

  ServiceSpec scheduled(ServiceSpec job) {
    String schedule =
        dice.chance(0.1) ? "manual" : "*/" + dice.oneOf(List.of(1, 1, 2)) + " * * * *";
    ServiceSpec spec =
        labelled(
            labelled(job, "cron", schedule), "cron.overlap", dice.chance(0.7) ? "skip" : "replace");
    return labelled(spec, "cron.verify", "*/2 * * * *");
  }

  static ServiceSpec inStack(ServiceSpec spec, String needs) {
    ServiceSpec named = with(spec, Labels.STACK, STACK).withName(STACK + "_" + spec.nameOrEmpty());
    return needs.isEmpty() ? named : labelled(named, "depends-on", needs);
  }

  static ServiceSpec pinned(ServiceSpec spec, String volume) {
    return labelled(mounting(spec, volume), "volumes", "pinned");
  }

  static ServiceSpec mounting(ServiceSpec spec, String volume) {
    Mount mount =
        MountBuilder.builder()
            .type(Optional.of("volume"))
            .source(Optional.of(volume))
            .target(Optional.of("/data"))
            .extra(Extra.NONE)
            .build();
    TaskSpec task = spec.taskTemplateOrEmpty();
    return spec.withTaskTemplate(
        task.withContainerSpec(task.containerOrEmpty().withMounts(List.of(mount))));
  }

  /**
   * With the database's image and command a service on its volume would be its duplicate, and wait.
   */
  static ServiceSpec withOwnCommand(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    return spec.withTaskTemplate(
        task.withContainerSpec(task.containerOrEmpty().withArgs(Optional.of(List.of("other")))));
  }

  static ServiceSpec withImage(ServiceSpec spec, String image) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    return spec.withTaskTemplate(task.withContainerSpec(task.containerOrEmpty().withImage(image)));
  }

  static ServiceSpec labelled(ServiceSpec spec, String name, String value) {
    return with(spec, "dev.waggle." + name, value);
  }

  static ServiceSpec with(ServiceSpec spec, String key, String value) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.put(key, value);
    return spec.withLabels(labels);
  }
}
