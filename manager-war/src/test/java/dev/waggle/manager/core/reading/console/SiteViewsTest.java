package dev.waggle.manager.core.reading.console;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.Problem;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.site.SteadySites;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.model.site.SiteStatus.Certificate;
import dev.waggle.model.site.SiteStatus.State;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Sites in the views, and the place of the recipes. */
class SiteViewsTest {
  private static final Certificate GOOD = new Certificate(true, Optional.of(Instant.EPOCH), false);

  private ClusterState state = swarm(task("proxy", 1).on("host1"));
  private List<SiteStatus> sites = List.of();

  private static ClusterState swarm(Clusters.Part proxyTask) {
    return clusterWith(
        node("host1"),
        inStack("alerts_prometheus"),
        inStack("https_certs"),
        inStack("https_proxy"),
        inStack("shop_web"),
        task("prometheus", 1).on("host1"),
        task("certs", 1).on("host1"),
        proxyTask,
        task("web", 1).on("host1"));
  }

  private static Clusters.Part inStack(String name) {
    Service plain = service(name.split("_", 2)[1]).build();
    var label = Map.of("com.docker.stack.namespace", name.split("_", 2)[0]);
    return () ->
        Stream.of(
            plain.withSpec(
                plain.spec().withName(Optional.of(name)).withLabels(Optional.of(label))));
  }

  private static SiteStatus site(String host, State state, Certificate certificate, long second) {
    boolean isDown = state == State.DOWN;
    return new SiteStatus(
        "https://" + host,
        host,
        "shop_web",
        Optional.of("shop"),
        state,
        isDown ? "502" : "200",
        Optional.empty(),
        Optional.of("mend it").filter(_ -> isDown),
        Optional.of(second),
        Optional.of(Instant.ofEpochSecond(second)),
        Optional.of(certificate));
  }

  private static SiteStatus site(String host, State state) {
    return site(host, state, GOOD, 0);
  }

  private RuntimeFacts facts() {
    return new RuntimeFacts(Optional.empty(), Map.of(), Authors.NONE, sites);
  }

  private <T> T view(String address, Class<T> type) {
    return Viewing.view(state, facts(), address, type);
  }

  private OverviewView overview() {
    return view("overview", OverviewView.class);
  }

  @Test
  void nothing_that_sums_up_a_site_that_is_down_is_green() {
    sites = List.of(site("a.test", State.UP), site("b.test", State.DOWN));
    String why = "https://b.test is down (502): mend it";

    assertThat(overview().frame().health()).isEqualTo(Health.BAD);
    assertThat(overview().frame().headline())
        .isEqualTo("1 of 2 sites is down. All 4 services run as wanted.");
    assertThat(overview().sites().rows())
        .extracting(one -> one.status().host())
        .containsExactly("b.test", "a.test");
    StacksView stack = view("stacks?stack=shop", StacksView.class);
    assertThat(stack.sites()).isEqualTo(overview().sites());
    assertThat(stack.rows().getFirst().health()).isEqualTo(Health.BAD);
    assertThat(stack.rows().getFirst().text()).startsWith("1 of 2 sites is down; ");
    ServiceView service = view("services/shop_web", ServiceView.class);
    assertThat(service.sites()).isEqualTo(overview().sites());
    assertThat(service.service().health()).isEqualTo(Health.BAD);
    assertThat(service.service().why()).contains(why);
    assertThat(view("services?state=trouble", ServicesView.class).rows())
        .containsExactly(service.service());
    assertThat(view("search?q=shop", SearchView.class).rows())
        .extracting(SearchView.Row::health)
        .containsExactly(Health.BAD, Health.BAD);
    assertThat(new Views(state, facts()).explain("shop_web").why()).contains(why);
    assertThat(view("stacks?stack=https", StacksView.class).sites().rows()).isEmpty();
  }

  @Test
  void sites_that_answer_or_are_not_judged_change_no_summary() {
    var before = overview().frame();
    sites = List.of(site("a", State.UP), site("b", State.UNKNOWN), site("c", State.UNCHECKED));

    assertThat(overview().frame()).isEqualTo(before);
    assertThat(overview().sites().rows())
        .extracting(one -> one.health())
        .containsExactly(Health.OK, Health.IDLE, Health.IDLE);
  }

  @Test
  void a_missing_or_overdue_certificate_is_a_warning_and_yields_to_worse() {
    sites =
        List.of(
            site("a", State.UP, new Certificate(false, Optional.empty(), false), 0),
            site("b", State.UP, new Certificate(true, Optional.of(Instant.EPOCH), true), 0),
            site("c", State.UP));
    assertThat(overview().frame().health()).isEqualTo(Health.WARN);
    assertThat(overview().frame().headline()).startsWith("2 of 3 sites need a new certificate.");

    state = swarm(task("proxy", 1).on("host1").observed(TaskState.REJECTED));
    assertThat(overview().frame().health()).isEqualTo(Health.BAD);
    assertThat(overview().frame().headline())
        .startsWith("3 of 4 services")
        .contains("2 of 3 sites");
  }

  @Test
  void the_last_of_many_sites_is_shown_if_it_is_down() {
    sites =
        IntStream.rangeClosed(1, 150)
            .mapToObj(i -> site("s" + i, i == 150 ? State.DOWN : State.UP))
            .toList();

    assertThat(overview().sites().total()).isEqualTo(150);
    assertThat(overview().sites().rows()).hasSize(100);
    assertThat(overview().sites().rows().getFirst().status().host()).isEqualTo("s150");
  }

  @Test
  void a_new_answer_is_shown_at_once_and_a_new_time_only_now_and_then() {
    SteadySites steady = new SteadySites();
    List<SiteStatus> first = steady.of(List.of(site("a", State.UP, GOOD, 100)));
    assertThat(first).hasSize(1);
    assertThat(steady.of(List.of(site("a", State.UP, GOOD, 105)))).isSameAs(first);

    for (SiteStatus next :
        List.of(
            site("a", State.DOWN, GOOD, 106),
            site("a", State.DOWN, GOOD, 126),
            site("a", State.DOWN, GOOD, 1), // the clock was set back
            site("a", State.DOWN, new Certificate(false, Optional.empty(), false), 2))) {
      assertThat(steady.of(List.of(next))).containsExactly(next);
    }
    assertThat(steady.of(List.of())).isEmpty();
  }

  @Test
  void recipes_come_last_and_fold_into_a_chip_each() {
    assertThat(view("stacks", StacksView.class).rows())
        .extracting(StacksView.Row::name)
        .containsExactly("shop", "alerts", "https");
    assertThat(view("services", ServicesView.class).rows())
        .extracting(ServicesView.Row::name)
        .containsExactly("shop_web", "alerts_prometheus", "https_certs", "https_proxy");
    TopologyView.Row node = overview().rows().getFirst();
    assertThat(node.tasks()).isEqualTo(4);
    assertThat(node.chips()).extracting(TopologyView.Chip::name).containsExactly("shop_web");
    assertThat(node.recipes())
        .extracting(chip -> chip.name() + " " + chip.count())
        .containsExactly("alerts 1", "https 2");
  }

  @Test
  void a_recipe_that_is_chosen_or_unwell_shows() {
    assertThat(view("overview?service=https_certs", OverviewView.class).rows().getFirst().chips())
        .extracting(TopologyView.Chip::name)
        .containsExactly("https_certs", "shop_web");

    state = swarm(task("proxy", 1).on("host1").observed(TaskState.STARTING));
    assertThat(overview().problems()).extracting(Problem::name).containsExactly("https_proxy");
    assertThat(overview().rows().getFirst().chips())
        .extracting(TopologyView.Chip::name)
        .containsExactly("https_proxy", "shop_web");
  }
}
