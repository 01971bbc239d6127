package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.session.Handover;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Orderly reboots and poweroffs. Each of three managers and a worker has a task of app. */
class ShutdownSimTest {
  private Workload work;
  private Simulation world;

  private void begin(long seed) {
    work = HalfAliveSimTest.begun(seed);
    world = Scenarios.world(work);
  }

  private List<Task> tasks(String service) {
    return List.copyOf(world.state().tasksOf(Operator.service(world.state(), service).id()));
  }

  private Task taskOn(SimHost host, String service) {
    return tasks(service).stream()
        .filter(task -> task.nodeId().equals(Optional.of(host.id())))
        .findFirst()
        .orElseThrow();
  }

  private SimHost hostOf(String service) {
    return tasks(service).stream()
        .filter(DesiredState::isWanted)
        .findFirst()
        .flatMap(Task::nodeId)
        .flatMap(world::hostOf)
        .orElseThrow();
  }

  private void awaitOff(SimHost host, long budget) {
    world.await(host + " is off", budget, () -> !host.isPowered());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void a_task_leaves_the_balancers_then_stops_and_is_replaced_before_its_machine_is_off(int index) {
    begin(1);
    SimHost host = List.copyOf(world.hosts()).get(index);
    Task task = taskOn(host, "app");
    host.engine().stopsTake(8_000);

    world.trouble().shutDown(host);

    HalfAliveSimTest.awaitBalanced(world, task, 0, 2_000);
    assertThat(host.containers().runs(task.id())).isTrue();
    awaitOff(host, 12_000);
    assertThat(taskOn(host, "app").state()).isEqualTo(TaskState.SHUTDOWN);
    assertThat(tasks("app")).filteredOn(one -> one.state() == TaskState.RUNNING).hasSize(4);
  }

  @Test
  void global_tasks_and_those_with_local_data_stay_through_a_quick_reboot() {
    begin(2);
    Mount volume =
        EngineJson.api()
            .fromJson(
                "{\"Type\":\"volume\",\"Source\":\"data\",\"Target\":\"/data\"}", Mount.class);
    work.operator()
        .create(
            Mishap.task(task ->
                    task.withContainerSpec(task.containerOrEmpty().withMounts(List.of(volume))))
                .apply(Operator.pinging("db", 1)));
    work.operator().create(Operator.pinging("logs", 1).withMode(new ServiceMode.Global()));
    work.operator().awaitRunning("db", 1, Budgets.ATTEMPTS);
    work.operator().awaitRunning("logs", 4, Budgets.ATTEMPTS);
    SimHost host = hostOf("db");

    world.trouble().shutDown(host);
    awaitOff(host, 10_000);

    assertThat(List.of(taskOn(host, "db"), taskOn(host, "logs"))).allMatch(DesiredState::isWanted);
    host.powerOn();
    world.pass(Budgets.SESSION + Budgets.ATTEMPTS);
    work.operator().awaitRunning("logs", 4, Budgets.ATTEMPTS);
    assertThat(hostOf("db")).isSameAs(host);
  }

  /** The time must be that of a {@code Flaw}: the engine ends other jobs at random. */
  private SimHost shutDownDuringJob(int seconds) {
    begin(6);
    work.operator()
        .create(
            Mishap.task(task -> task.withContainerSpec(ContainerSpec.of("mail-done" + seconds)))
                .apply(PolicySpecs.job("mail", 1, 1)));
    world.await(
        "the job runs",
        Budgets.ATTEMPTS,
        () -> tasks("mail").stream().anyMatch(task -> task.state() == TaskState.RUNNING));
    SimHost host = hostOf("mail");
    world.trouble().shutDown(host);
    return host;
  }

  @Test
  void a_running_job_finishes_and_does_not_run_again() {
    awaitOff(shutDownDuringJob(45), 55_000);
    world.pass(Budgets.DOWN);

    assertThat(tasks("mail")).extracting(Task::state).containsExactly(TaskState.COMPLETE);
  }

  @Test
  void a_job_that_outlasts_the_handover_runs_again_elsewhere() {
    SimHost host = shutDownDuringJob(9_999);
    awaitOff(host, Handover.LIMIT_MILLIS + 1_000);
    world.await(
        host + " is Down", 2 * Budgets.DOWN, () -> NodeConditions.isLost(world.state(), host.id()));
    world.pass(Budgets.ATTEMPTS);

    assertThat(hostOf("mail")).isNotSameAs(host);
  }

  @Test
  void reboots_use_up_no_attempt() {
    begin(3);
    RestartPolicy once =
        EngineJson.api()
            .fromJson("{\"Condition\":\"on-failure\",\"MaxAttempts\":1}", RestartPolicy.class);
    work.operator()
        .create(
            Mishap.task(task -> task.withRestartPolicy(once)).apply(Operator.pinging("once", 1)));
    for (int i = 0; i < 3; i++) {
      work.operator().awaitRunning("once", 1, Budgets.ATTEMPTS);
      SimHost host = hostOf("once");
      world.trouble().shutDown(host);
      awaitOff(host, 10_000);
      host.powerOn();
      world.pass(Budgets.SESSION);
    }

    tasks("once").forEach(task -> hostOf("once").engine().lose(task.id()));

    world.pass(2_000);
    work.operator().awaitRunning("once", 1, Budgets.ATTEMPTS);
  }

  @Test
  void a_new_leader_is_told_again_and_a_task_that_does_not_stop_is_not_awaited_for_ever() {
    begin(4);
    SimHost host = work.workers().getFirst();
    host.engine().stopsTake(10 * Handover.LIMIT_MILLIS);
    world.trouble().shutDown(host);
    world.pass(1_000);

    work.managers().forEach(SimHost::restartProcess);
    world.pass(30_000);

    assertThat(NodeConditions.isShuttingDown(world.state(), host.id())).isTrue();
    awaitOff(host, Handover.LIMIT_MILLIS - 30_000);
  }

  @Test
  void without_a_leader_the_machine_only_takes_its_tasks_out_of_its_own_balancers() {
    begin(5);
    SimHost host = work.workers().getFirst();
    Task task = taskOn(host, "app");
    work.managers().forEach(SimHost::killProcess);

    world.trouble().shutDown(host);
    world.pass(5_000);

    assertThat(host.kernel().balancedTo(task)).isEmpty();
    assertThat(host.containers().runs(task.id())).isTrue();
    awaitOff(host, 6_000);
  }

  @Test
  @Tag(SeedShare.TAG)
  void some_or_all_machines_reboot_together_under_faults() {
    Seeds.tryShare(
        24,
        seed -> {
          begin(seed);
          Dice dice = world.workDice();
          world.faults().everything();
          for (int i = 0; i < 3; i++) {
            List<SimHost> hosts = world.hosts().stream().filter(_ -> dice.chance(0.7)).toList();
            for (SimHost host : hosts) {
              world.trouble().shutDown(host);
              world.pass(dice.between(0, 3_000));
            }
            hosts.forEach(host -> awaitOff(host, Handover.LIMIT_MILLIS + 1_000));
            world.pass(dice.between(0, 20_000));
            hosts.forEach(SimHost::powerOn);
            world.pass(Budgets.SESSION);
          }
          work.heal();
          work.operator().awaitRunning("app", 4, Budgets.DOWN + Budgets.STUCK + Budgets.ATTEMPTS);
        });
  }
}
