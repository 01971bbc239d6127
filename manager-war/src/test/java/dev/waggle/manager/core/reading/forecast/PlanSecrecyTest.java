package dev.waggle.manager.core.reading.forecast;

import static dev.waggle.manager.core.reading.forecast.Futures.after;
import static dev.waggle.manager.core.reading.forecast.Futures.changes;
import static dev.waggle.manager.core.reading.forecast.Futures.swarm;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A viewer reads plans: they show numbers, image, role and availability, and no other value. */
class PlanSecrecyTest {
  private static final String HIDDEN = "hunter2";

  private static Payload bytes(String text) {
    return Payload.owning(text.getBytes(StandardCharsets.UTF_8));
  }

  private static ServiceSpec spec(String json) {
    return EngineJson.api()
        .fromJson(json.replace('\'', '"').replace("@", HIDDEN), ServiceSpec.class);
  }

  private static ClusterState with(ServiceSpec spec) {
    return after(swarm(), ServiceCommands.create(spec, Optional.of(HIDDEN)));
  }

  private static Plan planUpdate(ClusterState state, ServiceSpec spec) {
    long version = state.serviceNamed("web").orElseThrow().version().index();
    return Futures.of(state)
        .plan(
            ServiceCommands.update(
                "web",
                new ServiceUpdate(version, spec, Optional.empty(), ServiceUpdate.AuthFrom.SPEC)));
  }

  @Test
  void fields_are_named_and_only_numbers_and_the_image_are_shown() {
    ServiceSpec plain = spec("{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'web:1'}}}");
    ServiceSpec full =
        spec(
            """
            {'Name':'web','Labels':{'@':'@'},'@':'@','TaskTemplate':{
              'ContainerSpec':{'Image':'web:2','Env':['@=@'],'Args':['@'],'User':'@',
                'Healthcheck':{'Test':['CMD','@'],'Interval':90000000000}},
              'Resources':{'Limits':{'NanoCPUs':1000000000}},
              'LogDriver':{'Name':'json-file','Options':{'@':'@'}}}}
            """);
    Plan adding = planUpdate(with(plain), full);
    Plan removing = planUpdate(with(full), plain);

    assertThat(changes(adding))
        .contains(
            "web: Labels changes",
            "web: Image web:1 → web:2",
            "web: TaskTemplate.ContainerSpec.Env changes",
            "web: TaskTemplate.ContainerSpec.User changes",
            "web: TaskTemplate.ContainerSpec.Healthcheck.Interval none → 1m30s",
            "web: TaskTemplate.Resources.Limits.NanoCPUs none → 1000000000");
    assertThat(removing.changesTotal()).isEqualTo(adding.changesTotal());
    assertThat(EngineJson.api().toJson(List.of(adding, removing))).doesNotContain(HIDDEN);
  }

  @Test
  void replacing_a_secret_names_its_services_and_not_its_bytes() {
    SecretSpec secret =
        new SecretSpec(
            Optional.of("password"),
            Optional.empty(),
            Optional.of(bytes("old")),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE);
    ClusterState stored = after(swarm(), SecretCommands.create(secret));
    ServiceSpec user =
        spec(
            """
            {'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'web:1','Secrets':[
              {'SecretID':'%s','SecretName':'password','File':{'Name':'p','UID':'0','GID':'0'}}]}}}
            """
                .formatted(stored.secretNamed("password").orElseThrow().id()));
    ClusterState state = after(stored, ServiceCommands.create(user, Optional.empty()));

    Plan plan =
        Futures.of(state).plan(SecretCommands.replace("password", bytes(HIDDEN), Optional.empty()));

    assertThat(plan.title()).isEqualTo("Replace password");
    assertThat(changes(plan))
        .containsExactly(
            "password: Data changes", "web: TaskTemplate.ContainerSpec.Secrets changes");
    assertThat(plan.versions()).extracting(ObjectVersion::name).containsExactly("password", "web");
    assertThat(EngineJson.api().toJson(plan)).doesNotContain(HIDDEN).doesNotContain("aHVudGVy");

    ClusterState replaced =
        after(
            state,
            (draft, context) -> {
              context.freshId(); // skip the id that the first secret already has
              return Verdict.accepted(
                  SecretCommands.replace("password", bytes(HIDDEN), Optional.empty())
                      .decide(draft, context)
                      .orThrow());
            });
    Plan removal =
        Futures.of(replaced)
            .plan((draft, context) -> {
              ServiceCommands.remove("web").decide(draft, context).orThrow();
              return Verdict.accepted(
                  SecretCommands.remove("password").decide(draft, context).orThrow());
            });
    assertThat(changes(removal))
        .containsExactlyInAnyOrder("service web is removed", "secret password is removed");
  }
}
