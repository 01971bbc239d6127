package dev.waggle.manager.core.commands.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.state.decision.AllOrNone;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class OperatorChangesTest {
  private static final String DIGEST = "@sha256:" + "a".repeat(64);
  private static final Optional<Long> ANY = Optional.empty();

  private final CommandRunner runner = new CommandRunner();

  private static ServiceSpec spec(String image, String... env) {
    ContainerSpec container = ContainerSpec.of(image).withEnv(Optional.of(List.of(env)));
    return ServiceSpec.of("web", TaskSpec.of(container), ServiceMode.Replicated.ONE);
  }

  private Service created(ServiceSpec spec) {
    runner.done(ServiceCommands.create(spec, Optional.of("first")));
    return web();
  }

  private void updated(ServiceSpec spec, Optional<String> auth) {
    runner.done(
        ServiceCommands.update("web", new ServiceUpdate(version(), spec, auth, AuthFrom.SPEC)));
  }

  private Service web() {
    return runner.state().serviceNamed("web").orElseThrow();
  }

  private long version() {
    return web().version().index();
  }

  private static Command<ServiceId> image(String image) {
    return new ServiceAdjustment(ANY, Optional.of(image), false, ANY, false).command("web");
  }

  private static Command<ServiceId> scale(long replicas, Optional<Long> version) {
    return new ServiceAdjustment(Optional.of(replicas), Optional.empty(), false, version, false)
        .command("web");
  }

  private static Command<ServiceId> back(boolean administrator) {
    return new ServiceRollback(ANY, administrator).command("web");
  }

  @Test
  void only_what_is_named_changes() {
    ServiceSpec before = created(spec("web:1" + DIGEST, "A=b")).spec();

    runner.done(
        new ServiceAdjustment(Optional.of(4L), Optional.of("web:2"), true, ANY, false)
            .command("web"));

    TaskSpec task = before.taskTemplateOrEmpty();
    assertThat(web().spec())
        .isEqualTo(
            before
                .withReplicas(4)
                .withTaskTemplate(
                    task.withForceUpdate(Optional.of(1L))
                        .withContainerSpec(
                            task.containerOrEmpty().withImage(Optional.of("web:2")))));
    assertThat(web().previousSpec()).contains(before);
    assertThat(web().bookkeeping().registryAuth()).contains("first");
  }

  @Test
  void the_same_tag_keeps_its_digest_and_no_change_keeps_the_way_back() {
    created(spec("web:0"));
    updated(spec("web:1" + DIGEST), Optional.empty());
    Service before = web();

    runner.done(image("docker.io/library/web:1"));
    runner.done(scale(1, ANY));

    assertThat(web()).isEqualTo(before);
  }

  @Test
  void the_label_of_a_stack_follows_the_image() {
    created(spec("web:1" + DIGEST).withLabels(Map.of(ServiceAdjustment.STACK_IMAGE, "web:1")));

    runner.done(image("web:2"));

    assertThat(web().spec().labelsOrEmpty()).containsEntry(ServiceAdjustment.STACK_IMAGE, "web:2");
  }

  @ParameterizedTest
  @CsvSource({
    "nginx:1, index.docker.io/library/nginx:2, true",
    "nginx, library/nginx:2, true",
    "reg:5000/a/b, reg:5000/a/b:2, true",
    "nginx:1, evil/nginx:1, false",
    "nginx:1, evil.example/nginx:1, false",
    "nginx:1, nginx:5000/nginx, false",
    "nginx:1, nginx/x:1, false",
    "reg:5000/web, reg:5001/web, false",
    "localhost/web, docker.io/localhost/web, false",
    "sha256:aaaa, sha256:bbbb, false",
    "nginx:1, NGINX:2, false",
  })
  void an_image_must_be_of_the_same_repository(String has, String wanted, boolean same) {
    created(spec(has));

    if (same) {
      runner.done(image(wanted));
      assertThat(web().spec().imageOrEmpty()).isEqualTo(wanted);
    } else {
      assertThat(runner.refused(() -> image(wanted))).startsWith("invalid Image: ");
    }
  }

  @Test
  void only_a_replicated_service_is_scaled() {
    created(spec("web").withMode(new ServiceMode.Global()));

    assertThat(runner.refused(() -> scale(2, ANY))).contains("invalid Replicas", "is global");
    assertThat(runner.refused(() -> scale(100_001, ANY))).contains("between 0 and 100000");
  }

  @Test
  void another_spec_is_a_conflict_and_the_progress_of_an_update_is_none() {
    long first = created(spec("web:1")).version().index();
    runner.done(image("web:2"));
    long seen = version();
    runner.done((draft, _) -> {
      draft.put(web().withUpdatedAt(Instant.EPOCH));
      return Verdict.accepted("progress");
    });

    assertThat(runner.refused(() -> scale(2, Optional.of(first))))
        .contains("web has changed since");
    assertThat(runner.refused(() -> scale(2, Optional.of(version() + 1)))).contains("has changed");
    runner.done(scale(2, Optional.of(seen)));
    assertThat(runner.refused(() -> scale(3, Optional.of(seen)))).contains("has changed");
  }

  @Test
  void two_changes_of_one_round_are_one_update() {
    ServiceSpec before = created(spec("web:1")).spec();

    runner.done(AllOrNone.of(List.of(image("web:2"), image("web:3"), scale(2, ANY))));

    assertThat(web().previousSpec()).contains(before);
    assertThat(web().spec().replicas()).isEqualTo(2);
    assertThat(runner.refused(() -> AllOrNone.of(List.of(image("web:4"), back(true)))))
        .startsWith("request 2: service web has changed");
    assertThat(runner.refused(() -> AllOrNone.of(List.of(back(true), image("web:4")))))
        .startsWith("request 2: service web has just been rolled back");
  }

  @Test
  void an_operator_rolls_back_an_image_and_keeps_the_credentials() {
    ServiceSpec before = created(spec("web:1", "A=a", "B=b")).spec();
    assertThat(runner.refused(() -> back(false))).contains("has no previous spec");
    updated(spec("web:2", "B=b", "A=a").withReplicas(3), Optional.of("second"));
    Service.Bookkeeping kept = web().bookkeeping();

    runner.done(back(false));

    assertThat(web().spec()).isEqualTo(before);
    assertThat(web().bookkeeping().registryAuth()).contains("second");
    assertThat(web().bookkeeping().specVersion())
        .isNotIn(kept.specVersion(), kept.previousSpecVersion());
  }

  static Stream<ServiceSpec> beyondAnOperator() {
    ServiceSpec plain = spec("web:1");
    TaskSpec task = plain.taskTemplateOrEmpty();
    return Stream.of(
        spec("other:1"),
        spec("web:1", "PASSWORD=old"),
        plain.withLabels(Map.of("traefik.enable", "true")),
        plain.withTaskTemplate(
            task.withPlacement(Placement.ANYWHERE.withConstraints(List.of("node.role==manager")))));
  }

  @ParameterizedTest
  @MethodSource("beyondAnOperator")
  void only_an_administrator_rolls_back_anything_else(ServiceSpec previous) {
    ServiceSpec before = created(previous).spec();
    updated(spec("web:1"), Optional.of("second"));

    assertThat(runner.refused(() -> back(false))).contains("ask an administrator");
    runner.done(back(true));
    assertThat(web().spec()).isEqualTo(before);
    assertThat(web().bookkeeping().registryAuth()).contains("second");
  }
}
