package dev.waggle.manager.core.reading.console;

import static dev.waggle.manager.core.reading.console.Viewing.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.payload.ConfigCommands;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.reading.health.Problem;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.testing.NetworkFixtures;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Networks, secrets, configs and stacks, of a swarm that the real commands and deciders made. */
class StackViewsTest {
  /** A canary contained in every value that a viewer must not see. */
  private static final String MARK = "hush";

  private static final String SHOP =
      "'Labels':{'com.docker.stack.namespace':'shop','proxy':'hush-label'}";
  private static final String DATA =
      Base64.getEncoder().encodeToString("hush-data".getBytes(StandardCharsets.UTF_8));

  private final NetworkedSwarm swarm = new NetworkedSwarm();

  private static <T> T json(String text, Class<T> type) {
    return EngineJson.api().fromJson(text.replace('\'', '"'), type);
  }

  private static ServiceSpec web(SecretId secret, String password) {
    return json(
        """
        {'Name':'shop_web',%s,'Mode':{'Replicated':{'Replicas':2}},
         'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':8080},{'TargetPort':53,'PublishedPort':53,'PublishMode':'host'}]},
         'TaskTemplate':{'Networks':[{'Target':'shop_net'}],'LogDriver':{'Name':'json-file','Options':{'token':'hush-log'}},
          'ContainerSpec':{'Image':'web','Env':['PASSWORD=%s'],'Command':['hush-command'],'Args':['hush-argument'],
           'Labels':{'a':'hush-container'},'Healthcheck':{'Test':['CMD','hush-check']},
           'Secrets':[{'SecretID':'%s','SecretName':'shop_password','File':{'Name':'password','UID':'0','GID':'0','Mode':256}}]}}}
        """
            .formatted(SHOP, password, secret.value()),
        ServiceSpec.class);
  }

  private SecretId deploy() {
    swarm.agent("n1").report = Optional.of(NetworkFixtures.report("n1"));
    swarm.with("n2", "n3");
    swarm.create(
        NetworkFixtures.overlay("shop_net", "10.9.0.0/28")
            .withLabels(Optional.of(Map.of("com.docker.stack.namespace", "shop"))));
    SecretId secret =
        swarm.done(
            SecretCommands.create(
                json(
                    "{'Name':'shop_password'," + SHOP + ",'Data':'" + DATA + "'}",
                    SecretSpec.class)));
    swarm.done(
        ConfigCommands.create(
            json("{'Name':'shop_old'," + SHOP + ",'Data':'" + DATA + "'}", ConfigSpec.class)));
    swarm.done(ServiceCommands.create(web(secret, "hush-first"), Optional.of("hush-registry")));
    swarm.work();
    return secret;
  }

  @Test
  void a_network_tells_its_addresses_who_is_attached_and_where_ports_are_open() {
    deploy();

    NetworksView networks = view(swarm.state(), "networks", NetworksView.class);
    assertThat(networks.rows())
        .extracting(NetworksView.Row::name)
        .containsExactly("ingress", "shop_net");
    assertThat(networks.rows().get(1).text()).isEqualTo("3 of 13 addresses used");
    assertThat(networks.ports())
        .extracting(port -> port.published() + " " + port.text())
        .containsExactly("53 Open on 2 of 3 nodes", "8080 Open on all 3 nodes");
    assertThat(view(swarm.state(), "networks/shop_net", NetworkView.class).rows())
        .allMatch(row -> row.address().orElseThrow().startsWith("10.9.0."))
        .extracting(NetworkView.Row::name)
        .containsExactly("shop_web", "shop_web.1", "shop_web.2");
  }

  @Test
  void a_full_network_is_a_problem_and_the_reason_why_tasks_wait() {
    deploy();
    swarm.create(NetworkFixtures.on("many", 12, "shop_net"));
    swarm.work();

    assertThat(view(swarm.state(), "overview", OverviewView.class).problems())
        .extracting(Problem::text)
        .satisfiesExactly(
            text ->
                assertThat(text)
                    .startsWith("3 of 12 tasks are pending: network shop_net: no free address"),
            text -> assertThat(text).startsWith("13 of 13 addresses used"));
  }

  @Test
  void a_stack_has_its_parts_and_the_search_finds_all_kinds() {
    deploy();

    StacksView.Row shop = view(swarm.state(), "stacks", StacksView.class).rows().getFirst();
    assertThat(shop.text()).isEqualTo("1 of 1 service runs as wanted");
    assertThat(shop.unused().names()).containsExactly("shop_old");
    assertThat(view(swarm.state(), "search?q=SHOP", SearchView.class).rows())
        .extracting(SearchView.Row::kind)
        .containsExactly("stack", "service", "network", "secret", "config");
    assertThat(view(swarm.state(), "search", SearchView.class).rows()).isEmpty();
  }

  @Test
  void a_replaced_secret_is_one_row_with_its_users() {
    deploy();
    swarm.done(
        SecretCommands.replace("shop_password", Payload.of(new byte[] {1}), Optional.empty()));

    assertThat(swarm.state().secrets().size()).isEqualTo(2);
    assertThat(view(swarm.state(), "secrets", PayloadsView.class).rows())
        .extracting(row -> row.usedBy().names())
        .containsExactly(List.of("shop_web"));
  }

  @Test
  void a_secret_shows_its_driver_so_that_no_page_offers_to_replace_it() {
    String spec =
        "{\"Name\":\"db\",\"Driver\":{\"Name\":\"vault\",\"Options\":{\"key\":\"hush\"}}}";
    CommandRunner runner = new CommandRunner(Clusters.cluster());
    runner.done(SecretCommands.create(EngineJson.api().fromJson(spec, SecretSpec.class)));

    assertThat(EngineJson.api().toJson(view(runner.state(), "secrets", PayloadsView.class)))
        .contains("\"Driver\":\"vault\"")
        .doesNotContain(MARK);
  }

  @Test
  void no_view_holds_a_value_that_a_viewer_must_not_read() {
    swarm.done(swarm.updateTo(web(deploy(), "hush-second")));
    swarm.work();
    swarm.write(draft -> {
      Cluster cluster = draft.state().cluster().orElseThrow();
      draft.put(
          cluster.withBookkeeping(
              cluster
                  .bookkeeping()
                  .withWorkerToken("hush-worker")
                  .withManagerToken("hush-manager")
                  .withUnlockKey(Optional.of("hush-key"))));
      for (Task task : draft.state().tasks()) {
        String own =
            draft
                .state()
                .specOf(task)
                .orElseThrow()
                .taskTemplate()
                .containerOrEmpty()
                .env()
                .orElseThrow()
                .getFirst();
        String error =
            task.slot() == 1
                ? "exec: \"hush-command\": not found: hush-argument " + own
                : "expanding env failed: expanding env \"A=hush{{\"";
        draft.put(task.withStatus(task.status().withState(TaskState.FAILED).withErr(error)));
      }
    });

    Views views = new Views(swarm.state(), RuntimeFacts.NONE);
    StringBuilder all = new StringBuilder(EngineJson.api().toJson(views.explain("shop_web")));
    for (ViewKind kind : ViewKind.values()) {
      String path = kind.path().replace("{id}", kind == ViewKind.NETWORK ? "shop_net" : "shop_web");
      all.append(
          EngineJson.api()
              .toJson(
                  views.answer(
                      Viewing.query(
                          path + "?state=all" + (kind == ViewKind.SEARCH ? "&q=shop" : "")))));
    }

    assertThat(all)
        .contains("\"PASSWORD\"", "\"proxy\"", "not found", "cannot be expanded")
        .doesNotContain(MARK, DATA);
    assertThat(view(swarm.state(), "services?q=" + MARK, ServicesView.class).rows()).isEmpty();
  }
}
