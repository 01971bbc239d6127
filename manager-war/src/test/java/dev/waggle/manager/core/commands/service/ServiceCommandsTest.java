package dev.waggle.manager.core.commands.service;

import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.commands.payload.Payloads;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceCommandsTest {
  private static ServiceSpec spec(String name) {
    return ServiceSpec.of(
        name, TaskSpec.of(ContainerSpec.of("alpine")), ServiceMode.Replicated.ONE);
  }

  private static ServiceSpec published(String name, String mode, long port) {
    PortConfig config =
        new PortConfig(
            Optional.empty(),
            Optional.empty(),
            Optional.of(80L),
            Optional.of(port),
            Optional.of(mode),
            Extra.NONE);
    return spec(name).withEndpointSpec(EndpointSpec.EMPTY.withPorts(List.of(config)));
  }

  private static Service stored(CommandRunner runner, ServiceId id) {
    return runner.state().services().get(id).orElseThrow();
  }

  private static ServiceId create(CommandRunner runner, ServiceSpec spec) {
    return runner.done(ServiceCommands.create(spec, Optional.empty()));
  }

  private static void update(CommandRunner runner, ServiceId id, ServiceSpec spec) {
    runner.done(ServiceCommands.update(id.value(), updateOf(runner, id, spec)));
  }

  private static ServiceUpdate updateOf(CommandRunner runner, ServiceId id, ServiceSpec spec) {
    return new ServiceUpdate(
        stored(runner, id).version().index(), spec, Optional.empty(), AuthFrom.SPEC);
  }

  private static String refusedUpdate(CommandRunner runner, ServiceId id, ServiceSpec spec) {
    ServiceUpdate update = updateOf(runner, id, spec);
    return runner.refused(() -> ServiceCommands.update(id.value(), update));
  }

  @Test
  void a_service_is_stored_as_docker_would_with_its_credentials() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = runner.done(ServiceCommands.create(spec("web"), Optional.of("auth")));

    Service service = stored(runner, id);
    assertThat(service.spec().taskTemplateOrEmpty().runtime()).contains("container");
    assertThat(service.spec().labels()).contains(Map.of());
    assertThat(service.bookkeeping().registryAuth()).contains("auth");
    assertThat(service.version().index()).isEqualTo(runner.state().appliedIndex());
  }

  @Test
  void names_are_unique_without_regard_to_case() {
    CommandRunner runner = new CommandRunner(service("web"));

    assertThat(runner.refused(() -> ServiceCommands.create(spec("WEB"), Optional.empty())))
        .isEqualTo(
            "rpc error: code = AlreadyExists desc = name conflicts with an existing object:"
                + " service WEB already exists");
  }

  @Test
  void a_service_without_name_gets_one_that_is_free() {
    CommandRunner runner = new CommandRunner();
    for (int i = 0; i < 50; i++) {
      create(runner, spec(""));
    }

    List<String> names = runner.state().services().stream().map(Service::name).toList();
    assertThat(names).doesNotHaveDuplicates().allMatch(name -> name.matches("[a-z]+_[a-z]+\\d*"));
  }

  @Test
  void a_generated_name_that_is_taken_gets_a_number() {
    CommandRunner runner = new CommandRunner();
    String first = GeneratedNames.unusedIn(runner.state(), "x");
    create(runner, spec(first));

    assertThat(GeneratedNames.unusedIn(runner.state(), "x")).isEqualTo(first + "1");
  }

  @Test
  void a_faulty_spec_is_refused_before_it_waits_for_the_leader() {
    assertThat(
            new CommandRunner().refused(() -> ServiceCommands.create(spec("-"), Optional.empty())))
        .contains("name must be valid as a DNS name component");
  }

  @Test
  void a_job_is_in_its_first_run_when_created_and_in_another_after_each_change() {
    CommandRunner runner = new CommandRunner(node("n1"));
    ServiceMode five = new ServiceMode.ReplicatedJob(Optional.of(2L), Optional.of(5L));
    ServiceSpec job = spec("job").withMode(five);
    ServiceId id = create(runner, job);
    assertThat(stored(runner, id).jobStatus().orElseThrow().jobIteration().index()).isZero();
    assertThat(stored(runner, id).jobStatus().orElseThrow().lastExecution())
        .contains(stored(runner, id).createdAt());

    update(runner, id, job.withLabels(Map.of("a", "b")));
    assertThat(stored(runner, id).jobStatus().orElseThrow().jobIteration().index()).isOne();
    update(runner, id, job);
    assertThat(stored(runner, id).jobStatus().orElseThrow().jobIteration().index()).isEqualTo(2);
  }

  @Test
  void an_endpoint_is_only_of_what_can_be_reached() {
    CommandRunner runner = new CommandRunner();
    EndpointSpec vip = EndpointSpec.EMPTY.withMode("vip");
    ServiceId none = create(runner, spec("none").withEndpointSpec(vip));
    assertThat(stored(runner, none).endpoint()).isEqualTo(Endpoint.EMPTY);
    ServiceId port = create(runner, published("port", "host", 8080));
    assertThat(stored(runner, port).endpoint().spec().portsOrEmpty()).hasSize(1);
    assertThat(stored(runner, port).endpoint().portsOrEmpty()).hasSize(1);
  }

  @Test
  void what_is_no_job_has_no_runs() {
    CommandRunner runner = new CommandRunner(node("n1"));
    ServiceId id = create(runner, spec("g").withMode(new ServiceMode.Global()));
    update(runner, id, spec("g").withMode(new ServiceMode.Global()).withLabels(Map.of("a", "b")));
    assertThat(stored(runner, id).jobStatus()).isEmpty();
  }

  @Test
  void the_mode_of_a_service_stays() {
    CommandRunner runner = new CommandRunner();
    create(runner, spec("g").withMode(new ServiceMode.Global()));
    ServiceUpdate change =
        new ServiceUpdate(2, spec("g").withReplicas(3), Optional.empty(), AuthFrom.SPEC);
    assertThat(runner.refused(() -> ServiceCommands.update("g", change)))
        .isEqualTo("rpc error: code = Unimplemented desc = service mode change is not allowed");
  }

  @Test
  void an_ingress_port_belongs_to_one_service_a_host_port_to_many() {
    CommandRunner runner =
        new CommandRunner(() -> PredefinedNetworks.make(Clusters.at(1)).map(network -> network));
    ServiceId first = create(runner, published("a", "ingress", 8080));
    create(runner, published("b", "host", 9090));
    create(runner, published("c", "host", 9090));

    assertThat(
            runner.refused(
                () -> ServiceCommands.create(published("d", "host", 8080), Optional.empty())))
        .isEqualTo(
            "rpc error: code = InvalidArgument desc = port '8080' is already in use by service 'a'"
                + " ("
                + first
                + ") as an ingress port");
    assertThat(
            runner.refused(
                () -> ServiceCommands.create(published("d", "ingress", 9090), Optional.empty())))
        .contains("as a host-published port");
    update(runner, first, published("a", "ingress", 8080).withReplicas(3));
  }

  @Test
  void scaling_keeps_the_version_of_the_spec_and_remembers_the_old_one() {
    CommandRunner runner = new CommandRunner(node("n1"));
    ServiceId id = create(runner, spec("web"));
    update(runner, id, spec("web").withReplicas(5));

    assertThat(stored(runner, id).spec().replicas()).isEqualTo(5);
    assertThat(stored(runner, id).previousSpec().orElseThrow().replicas()).isEqualTo(1);
    assertThat(stored(runner, id).bookkeeping().specVersion()).isZero();
  }

  @Test
  void a_change_that_tasks_can_see_has_the_version_it_was_written_over() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));
    long version = stored(runner, id).version().index();
    update(runner, id, spec("web").withLabels(Map.of("a", "b")));

    assertThat(stored(runner, id).bookkeeping().specVersion()).isEqualTo(version);
    assertThat(stored(runner, id).bookkeeping().previousSpecVersion()).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 1})
  void another_version_than_the_stored_one_is_out_of_sequence(long off) {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));
    long version = stored(runner, id).version().index() + off;

    assertThat(
            runner.refused(() ->
                ServiceCommands.update(
                    "web",
                    new ServiceUpdate(version, spec("web"), Optional.empty(), AuthFrom.SPEC))))
        .isEqualTo("rpc error: code = Unknown desc = update out of sequence");
  }

  @Test
  void a_second_update_in_one_round_is_out_of_sequence() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));
    ServiceUpdate update = updateOf(runner, id, spec("web").withReplicas(2));
    Draft draft = new Draft(runner.state());
    ServiceCommands.update("web", update).decide(draft, Clusters.at(1)).orThrow();

    assertThat(ServiceCommands.update("web", update).decide(draft, Clusters.at(1)).toString())
        .contains("update out of sequence");
  }

  @Test
  void an_equal_update_is_done_and_the_version_grows() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));
    long before = stored(runner, id).version().index();
    update(runner, id, spec("web"));

    assertThat(stored(runner, id).version().index()).isGreaterThan(before);
  }

  @Test
  void name_and_mode_cannot_be_changed() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));

    assertThat(refusedUpdate(runner, id, spec("other")))
        .isEqualTo("rpc error: code = Unimplemented desc = renaming services is not supported");
    assertThat(refusedUpdate(runner, id, spec("")))
        .contains("InvalidArgument")
        .contains("name must be provided");
    assertThat(
            runner.refused(() -> ServiceCommands.update("nope", updateOf(runner, id, spec("x")))))
        .isEqualTo("service nope not found");
  }

  @Test
  void each_change_asks_for_a_run_of_the_updater_of_its_own() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));
    assertThat(stored(runner, id).bookkeeping().updateRun()).isEmpty();
    long version = stored(runner, id).version().index();
    update(runner, id, spec("web").withReplicas(2));
    assertThat(stored(runner, id).bookkeeping().updateRun()).contains(UpdateRun.pending(version));

    update(runner, id, spec("web").withReplicas(2));
    assertThat(stored(runner, id).bookkeeping().updateRun())
        .contains(UpdateRun.pending(stored(runner, id).version().index() - 1));
  }

  @Test
  void a_change_takes_the_status_of_the_update_before_away() {
    CommandRunner runner = new CommandRunner(service("web").updateState(UpdateState.PAUSED));
    ServiceId id = Clusters.serviceId("web");
    update(runner, id, stored(runner, id).spec());
    assertThat(stored(runner, id).updateStatus()).isEmpty();
  }

  @Test
  void credentials_stay_unless_others_are_sent() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = runner.done(ServiceCommands.create(spec("web"), Optional.of("first")));
    update(runner, id, spec("web"));
    assertThat(stored(runner, id).bookkeeping().registryAuth()).contains("first");

    runner.done(
        ServiceCommands.update(
            "web",
            new ServiceUpdate(
                stored(runner, id).version().index(),
                spec("web"),
                Optional.of("second"),
                AuthFrom.SPEC)));
    assertThat(stored(runner, id).bookkeeping().registryAuth()).contains("second");
  }

  @Test
  void credentials_of_a_previous_spec_need_one() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));
    long version = stored(runner, id).version().index();

    assertThat(
            runner.refused(() ->
                ServiceCommands.update(
                    "web",
                    new ServiceUpdate(
                        version, spec("web"), Optional.empty(), AuthFrom.PREVIOUS_SPEC))))
        .isEqualTo("service does not have a previous spec");
  }

  @Test
  void a_removed_service_is_gone_at_once_and_its_name_is_free() {
    CommandRunner runner = new CommandRunner();
    create(runner, spec("web"));
    runner.done(ServiceCommands.remove("web"));

    assertThat(runner.state().services().isEmpty()).isTrue();
    create(runner, spec("web"));
  }

  @Test
  void rollback_needs_a_previous_spec() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));
    assertThat(refusedRollback(runner, id, spec("web")))
        .isEqualTo(
            "rpc error: code = FailedPrecondition desc = service "
                + id
                + " does not have a previous spec");
  }

  @Test
  void rollback_lets_spec_and_previous_spec_change_places_whatever_is_sent() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = runner.done(ServiceCommands.create(spec("web"), Optional.of("first")));
    long first = stored(runner, id).version().index();
    runner.done(
        ServiceCommands.update(
            "web",
            new ServiceUpdate(
                first, image("other.example/redis"), Optional.of("second"), AuthFrom.SPEC)));
    Service updated = stored(runner, id);
    rollback(runner, id, image("ignored"));

    Service back = stored(runner, id);
    assertThat(back.spec()).isEqualTo(updated.previousSpec().orElseThrow());
    assertThat(back.previousSpec()).contains(updated.spec());
    assertThat(back.bookkeeping().specVersion()).isZero();
    assertThat(back.bookkeeping().previousSpecVersion()).isEqualTo(first);
    assertThat(back.bookkeeping().registryAuth()).contains("first");
    assertThat(back.bookkeeping().updateRun())
        .contains(UpdateRun.pending(updated.version().index()));
    assertThat(back.updateStatus().orElseThrow().state()).isEqualTo(UpdateState.ROLLBACK_STARTED);
    assertThat(back.updateStatus().orElseThrow().message())
        .isEqualTo("manually requested rollback");
    assertThat(back.updateStatus().orElseThrow().startedAt()).isPresent();

    rollback(runner, id, image("ignored"));
    assertThat(stored(runner, id).spec()).isEqualTo(updated.spec());
    assertThat(stored(runner, id).bookkeeping().registryAuth()).contains("second");
  }

  @Test
  void a_job_that_goes_back_runs_anew_and_replaces_nothing() {
    CommandRunner runner =
        new CommandRunner(service("web").job(1, 1).previously(service("web").job(2, 2)));
    ServiceId id = Clusters.serviceId("web");
    rollback(runner, id, stored(runner, id).spec());

    Service back = stored(runner, id);
    assertThat(back.jobStatus().orElseThrow().jobIteration().index()).isEqualTo(1);
    assertThat(back.bookkeeping().updateRun()).isEmpty();
    assertThat(back.updateStatus().orElseThrow().state()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
  }

  @Test
  void a_rollback_is_checked_as_an_update_is() {
    CommandRunner runner = new CommandRunner();
    ServiceId id = create(runner, spec("web"));
    update(runner, id, image("redis"));
    assertThat(refusedRollback(runner, id, spec("other"))).contains("renaming services");
    assertThat(refusedRollback(runner, id, image("No Image"))).contains("ContainerSpec");
    long stale = stored(runner, id).version().index() - 1;
    assertThat(
            runner.refused(() ->
                ServiceCommands.rollback(
                    "web", new ServiceUpdate(stale, spec("web"), Optional.empty(), AuthFrom.SPEC))))
        .isEqualTo("rpc error: code = Unknown desc = update out of sequence");
    assertThat(
            runner.refused(() -> ServiceCommands.rollback("no", updateOf(runner, id, spec("web")))))
        .isEqualTo("service no not found");
  }

  @Test
  void a_port_that_was_taken_meanwhile_keeps_a_service_from_going_back() {
    CommandRunner runner =
        new CommandRunner(() -> PredefinedNetworks.make(Clusters.at(1)).map(network -> network));
    ServiceId id = create(runner, published("a", "ingress", 8080));
    update(runner, id, spec("a"));
    create(runner, published("b", "ingress", 8080));
    assertThat(refusedRollback(runner, id, spec("a"))).contains("is already in use by service 'b'");
  }

  @Test
  void a_secret_that_was_removed_keeps_a_service_from_going_back() {
    CommandRunner runner = new CommandRunner();
    String secret = runner.done(SecretCommands.create(Payloads.secret("password", "a"))).value();
    ServiceId id =
        create(
            runner,
            Payloads.using("web", List.of(Payloads.secretRef("password", secret)), List.of()));
    update(runner, id, image("redis"));
    runner.done(SecretCommands.remove("password"));
    runner.done(SecretCommands.create(Payloads.secret("password", "b")));
    Service running = stored(runner, id);

    assertThat(refusedRollback(runner, id, image("redis")))
        .isEqualTo("rpc error: code = InvalidArgument desc = secret not found: password");
    assertThat(stored(runner, id)).isEqualTo(running);
  }

  private static ServiceSpec image(String image) {
    return spec("web").withTaskTemplate(TaskSpec.of(ContainerSpec.of(image)));
  }

  private static void rollback(CommandRunner runner, ServiceId id, ServiceSpec sent) {
    runner.done(ServiceCommands.rollback(id.value(), updateOf(runner, id, sent)));
  }

  private static String refusedRollback(CommandRunner runner, ServiceId id, ServiceSpec sent) {
    ServiceUpdate update = updateOf(runner, id, sent);
    return runner.refused(() -> ServiceCommands.rollback(id.value(), update));
  }

  @Test
  void credentials_are_in_no_text() {
    ServiceUpdate update = new ServiceUpdate(1, spec("web"), Optional.of("hush"), AuthFrom.SPEC);

    assertThat(update.toString()).doesNotContain("hush");
  }
}
