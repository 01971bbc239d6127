package dev.waggle.sim;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.world.Descriptions;
import dev.waggle.sim.world.Operator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A mistake that stalls an update, and the smallest change that fixes it. The service has a host
 * port and a task on every node.
 */
enum Mishap {
  PORT_IS_TAKEN(config(c -> c.withOrder("start-first")), config(c -> c.withOrder("stop-first"))),
  DELAY_IS_LONG(
      config(c -> c.withParallelism(1L).withDelay(Duration.ofDays(1))),
      config(c -> c.withDelay(Duration.ZERO))),
  MONITOR_IS_LONG(
      config(c -> c.withMonitor(Duration.ofDays(1))),
      config(c -> c.withMonitor(UpdateConfig.DEFAULT_MONITOR))),
  CONSTRAINT_FITS_NOWHERE(constraints("node.labels.disk==none"), constraints()),
  PLATFORM_FITS_NOWHERE(platform("riscv64"), platform("x86_64")),
  RESERVATION_FITS_NOWHERE(memory(2 * Descriptions.MEMORY), memory(0)),
  IMAGE_CRASHES(image(SimEngine.CRASHING), image("mended")),
  IMAGE_IS_MISSING(image(SimEngine.MISSING), image("mended"));

  private final UnaryOperator<ServiceSpec> mistake;
  private final UnaryOperator<ServiceSpec> remedy;

  Mishap(UnaryOperator<ServiceSpec> mistake, UnaryOperator<ServiceSpec> remedy) {
    this.mistake = mistake;
    this.remedy = remedy;
  }

  ServiceSpec released(ServiceSpec spec) {
    return mistake.apply(image("release").apply(spec));
  }

  ServiceSpec mended(ServiceSpec spec) {
    return remedy.apply(spec);
  }

  static UnaryOperator<ServiceSpec> config(UnaryOperator<UpdateConfig> change) {
    return spec -> spec.withUpdateConfig(change.apply(spec.updateOrDefault()));
  }

  static UnaryOperator<ServiceSpec> task(UnaryOperator<TaskSpec> change) {
    return spec -> spec.withTaskTemplate(change.apply(spec.taskTemplateOrEmpty()));
  }

  static UnaryOperator<ServiceSpec> image(String image) {
    return task(task -> task.withContainerSpec(task.containerOrEmpty().withImage(image)));
  }

  static UnaryOperator<ServiceSpec> constraints(String... all) {
    return task(
        task -> task.withPlacement(task.placementOrDefault().withConstraints(List.of(all))));
  }

  private static UnaryOperator<ServiceSpec> platform(String architecture) {
    Platform only = new Platform(Optional.of(architecture), Optional.of("linux"), Extra.NONE);
    return task(task -> task.withPlacement(task.placementOrDefault().withPlatforms(List.of(only))));
  }

  private static UnaryOperator<ServiceSpec> memory(long bytes) {
    return task(task -> task.withResources(Operator.reserving(Resources.of(0, bytes))));
  }
}
