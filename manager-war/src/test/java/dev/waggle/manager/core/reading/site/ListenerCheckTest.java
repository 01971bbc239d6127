package dev.waggle.manager.core.reading.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.reading.site.ListenerCheck.State;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.site.Site;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ListenerCheckTest {
  private static final String FILE =
      """
      services:
        web:
          image: web:1
          networks: [default, web]
          deploy:
            replicas: 2
            labels:
              traefik.http.routers.shop.rule: Host(`shop.test`)
              traefik.http.services.shop.loadbalancer.server.port: 80
              #more
      networks: {web: {name: web}}
      """;

  private static final Listener ALL = new Listener("0.0.0.0", 80);

  private final Shop shop = new Shop();

  ListenerCheckTest() {
    shop.rollOut(FILE);
  }

  private Task task(int index) {
    return shop.world.running("shop_web").get(index);
  }

  private void report(int index, Listener... listeners) {
    Task task = task(index);
    TaskStatus status =
        task.status()
            .withContainerStatus(new ContainerStatus("c", 7, 0))
            .withListeners(Optional.of(List.of(listeners)));
    shop.world.change(draft -> draft.put(task.withStatus(status)));
  }

  private Listener on(String network, int index) {
    return task(index).attachmentsOrEmpty().stream()
        .filter(attachment -> attachment.network().name().equals(network))
        .map(attachment -> new Listener(attachment.addresses().getFirst().split("/", -1)[0], 80))
        .findFirst()
        .orElseThrow();
  }

  private void label(String... lines) {
    shop.rollOut(FILE.replace("#more", String.join("\n        ", lines)));
  }

  private List<ListenerCheck> checks() {
    Service web = shop.world.stored("shop_web");
    return Site.of(web.spec()).stream()
        .map(site -> ListenerCheck.of(shop.world.state(), web, site))
        .toList();
  }

  private State state() {
    return checks().getFirst().state();
  }

  private String cause() {
    assertThat(state()).isEqualTo(State.WRONG);
    return checks().getFirst().cause().orElseThrow();
  }

  @Test
  void a_task_listens_on_all_addresses_or_on_that_of_the_proxys_network() {
    report(0, new Listener("127.0.0.1", 80), new Listener("::", 80));
    report(1, on("web", 1));

    assertThat(checks()).containsExactly(new ListenerCheck(State.LISTENS, Optional.empty()));
  }

  @ParameterizedTest
  @EnumSource(names = {"UNKNOWN", "DISCONNECTED"})
  void the_last_report_of_a_node_that_does_not_answer_fails_nothing(NodeState silent) {
    report(0, ALL);
    report(1);
    Draft draft = new Draft(shop.world.state());
    Node node = draft.state().nodes().get(task(1).nodeId().orElseThrow()).orElseThrow();
    draft.put(node.withStatus(node.status().withState(silent)));
    Service web = shop.world.stored("shop_web");

    assertThat(ListenerCheck.of(draft.state(), web, Site.of(web.spec()).getFirst()).state())
        .isEqualTo(State.PENDING);
  }

  @Test
  void one_wrong_task_is_enough_and_its_cause_is_named() {
    report(0, ALL);

    report(1, new Listener("0.0.0.0", 8000), new Listener("::", 8000));
    assertThat(cause()).startsWith("shop_web listens on port 8000, not on 80");

    report(1);
    assertThat(state()).isEqualTo(State.SILENT);
    assertThat(checks().getFirst().cause().orElseThrow()).startsWith("shop_web listens on no port");

    for (Listener one :
        List.of(on("shop_default", 1), new Listener("127.0.0.1", 80), new Listener("::1", 80))) {
      report(1, one, new Listener("0.0.0.0", 9000));
      assertThat(cause()).endsWith("only on one address: let it listen on 0.0.0.0");
    }
  }

  @Test
  void a_node_that_cannot_tell_proves_nothing_but_hides_no_wrong_task() {
    report(0, ALL);
    assertThat(state()).isEqualTo(State.UNKNOWN);

    report(0);
    assertThat(state()).isEqualTo(State.SILENT);
  }

  @Test
  void a_task_on_a_node_that_is_down_does_not_count() {
    report(0, ALL);
    report(1);
    Node node = shop.world.state().nodes().get(task(1).nodeId().orElseThrow()).orElseThrow();
    Draft draft = Clusters.draftOf(shop.world.state());
    draft.put(node.withStatus(node.status().withState(NodeState.DOWN)));
    Service web = shop.world.stored("shop_web");

    assertThat(ListenerCheck.of(draft.state(), web, Site.of(web.spec()).getFirst()).state())
        .isEqualTo(State.LISTENS);
  }

  @Test
  void a_task_of_an_earlier_release_does_not_count_and_a_starting_one_is_awaited() {
    report(0);
    report(1);
    shop.world.hang(_ -> true);
    shop.deploy(
        FILE.replace("web:1", "web:2")
            .replace("replicas: 2", "replicas: 2\n      update_config: {order: start-first}"));
    Task next =
        shop.world.tasks("shop_web").stream()
            .filter(task -> task.state().isBefore(TaskState.RUNNING))
            .findFirst()
            .orElseThrow();
    shop.world.change(
        draft -> draft.put(next.withStatus(next.status().withState(TaskState.STARTING))));

    assertThat(state()).isEqualTo(State.PENDING);
  }

  @Test
  void labels_that_change_without_new_tasks_are_judged_by_the_same_report() {
    report(0, new Listener("0.0.0.0", 8000));
    report(1, new Listener("0.0.0.0", 8000));
    assertThat(state()).isEqualTo(State.WRONG);

    shop.rollOut(FILE.replace("port: 80", "port: 8000"));

    assertThat(state()).isEqualTo(State.LISTENS);
  }

  @Test
  void each_site_has_the_port_of_its_router() {
    label(
        "traefik.http.routers.shop.service: shop",
        "traefik.http.routers.ws.rule: Host(`ws.test`)",
        "traefik.http.routers.ws.service: ws",
        "traefik.http.services.ws.loadbalancer.server.port: 6001");
    report(0, ALL);
    report(1, ALL);

    assertThat(checks())
        .extracting(ListenerCheck::state)
        .containsExactly(State.LISTENS, State.WRONG);
  }

  @Test
  void a_label_can_name_another_network() {
    label("traefik.swarm.network: shop_default");
    report(0, on("shop_default", 0));
    report(1, on("shop_default", 1));

    assertThat(state()).isEqualTo(State.LISTENS);
  }

  @Test
  void a_port_that_the_proxy_may_never_use_is_not_checked() {
    report(0);
    report(1);
    for (List<String> lines :
        List.of(
            List.of("traefik.http.routers.shop.service: api@internal"),
            List.of("traefik.http.services.shop.loadbalancer.server.url: http://nas"),
            List.of("traefik.swarm.network: elsewhere"),
            List.of(Label.SITE_CHECK.key() + ": 'off'"))) {
      label(lines.toArray(String[]::new));
      assertThat(state()).as("%s", lines).isEqualTo(State.UNKNOWN);
    }
  }
}
