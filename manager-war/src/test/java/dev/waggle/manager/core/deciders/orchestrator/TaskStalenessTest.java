package dev.waggle.manager.core.deciders.orchestrator;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.find;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.TaskFixture;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.validation.SpecDefaults;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TaskStalenessTest {
  private static boolean replaces(ServiceFixture changed, TaskFixture task) {
    ClusterState state =
        clusterWith(service("web").port("host", 80), node("n1").label("zone", "a"), task);
    Service service = changed.specVersion(5).build();
    return TaskStaleness.isDirty(state, service, find(state, "t1"));
  }

  private static ServiceFixture same() {
    return service("web").port("host", 80);
  }

  private static TaskFixture running() {
    return task("web", 1).named("t1").on("n1");
  }

  @Test
  void an_equal_spec_replaces_nothing() {
    assertThat(replaces(same(), running())).isFalse();
  }

  @Test
  void replicas_replace_nothing() {
    assertThat(replaces(same().replicas(9), running())).isFalse();
  }

  @Test
  void service_labels_replace_nothing() {
    ClusterState state = clusterWith(same(), node("n1"), running());
    Service service = same().specVersion(5).build();
    Service labelled = service.withSpec(service.spec().withLabels(Map.of("a", "b")));
    assertThat(TaskStaleness.isDirty(state, labelled, find(state, "t1"))).isFalse();
  }

  @Test
  void image_resources_restart_policy_and_force_update_replace() {
    assertThat(replaces(same().image("redis"), running())).isTrue();
    assertThat(replaces(same().reserve(1, 1), running())).isTrue();
    assertThat(replaces(same().restart("none"), running())).isTrue();
    assertThat(replaces(same().task(t -> t.withForceUpdate(Optional.of(1L))), running())).isTrue();
  }

  private static boolean replaces(String container, String rewritten) {
    ClusterState state = clusterWith(withContainer(container), node("n1"), running());
    Service service = withContainer(rewritten).specVersion(5).build();
    return TaskStaleness.isDirty(state, service, find(state, "t1"));
  }

  private static ServiceFixture withContainer(String fields) {
    String json = "{" + fields.replace('\'', '"') + "}";
    return same()
        .task(t -> t.withContainerSpec(EngineJson.api().fromJson(json, ContainerSpec.class)));
  }

  private static boolean swapReplaces(String field, String one, String other) {
    String list = "'%s':[%s,%s]";
    return replaces(list.formatted(field, one, other), list.formatted(field, other, one));
  }

  @Test
  void an_order_that_means_nothing_replaces_nothing() {
    assertThat(swapReplaces("Mounts", "{'Target':'/a'}", "{'Target':'/b'}")).isFalse();
    assertThat(swapReplaces("Env", "'A=1'", "'B'")).isFalse();
    assertThat(swapReplaces("Secrets", "{'File':{'Name':'a'}}", "{'File':{'Name':'b'}}")).isFalse();
    assertThat(swapReplaces("Configs", "{'File':{'Name':'a'}}", "{'File':{'Name':'b'}}")).isFalse();
  }

  private static Optional<EndpointSpec> ports(String one, String other) {
    String json = "{\"Ports\":[{\"Protocol\":\"%s\"},{\"Protocol\":\"%s\"}]}".formatted(one, other);
    return Optional.of(EngineJson.api().fromJson(json, EndpointSpec.class));
  }

  @Test
  void the_order_of_ports_means_nothing() {
    assertThat(SpecEquivalence.same(ports("tcp", "udp"), ports("udp", "tcp"))).isTrue();
    assertThat(SpecEquivalence.same(ports("tcp", "udp"), ports("sctp", "tcp"))).isFalse();
  }

  @Test
  void an_order_that_means_something_replaces() {
    assertThat(swapReplaces("Env", "'A=1'", "'A=2'")).isTrue();
    assertThat(swapReplaces("Env", "'A=1'", "'A'")).isTrue();
    assertThat(swapReplaces("Args", "'a'", "'b'")).isTrue();
    assertThat(swapReplaces("Hosts", "'10.0.0.1 db'", "'10.0.0.2 db'")).isTrue();
  }

  @Test
  void defaults_that_are_spelled_out_replace_nothing() {
    assertThat(replaces(same().task(SpecDefaults::task), running())).isFalse();
    assertThat(replaces("", "'Privileges':{'NoNewPrivileges':false}")).isFalse();
  }

  /** Portainer's editor sends its own fields with each mount. */
  @Test
  void what_a_mount_says_without_effect_replaces_nothing() {
    String plain = "'Mounts':[{'Target':'/a'}]";
    assertThat(replaces(plain, "'Mounts':[{'Target':'/a','Id':'a','Consistency':'default'}]"))
        .isFalse();
    assertThat(replaces(plain, "'Mounts':[{'Target':'/a','ReadOnly':true}]")).isTrue();
  }

  @Test
  void other_values_than_the_defaults_replace() {
    assertThat(replaces("", "'StopGracePeriod':1")).isTrue();
    assertThat(replaces("", "'Privileges':{'NoNewPrivileges':true}")).isTrue();
    assertThat(replaces("", "'Unknown':1")).isTrue();
  }

  @Test
  void ports_replace() {
    assertThat(replaces(service("web").port("host", 81), running())).isTrue();
  }

  @Test
  void a_placement_that_suits_the_node_replaces_nothing() {
    assertThat(replaces(same().constraints("node.labels.zone==a"), running())).isFalse();
    assertThat(replaces(same().maxReplicasPerNode(1), running())).isFalse();
  }

  @Test
  void a_placement_that_does_not_suit_the_node_replaces() {
    assertThat(replaces(same().constraints("node.labels.zone==b"), running())).isTrue();
  }

  @Test
  void a_changed_port_is_not_hidden_by_a_changed_placement() {
    assertThat(
            replaces(service("web").port("host", 81).constraints("node.labels.zone==a"), running()))
        .isTrue();
  }

  @Test
  void credentials_replace_only_tasks_that_may_still_need_them() {
    assertThat(replaces(same().registryAuth("x"), running())).isFalse();
    assertThat(replaces(same().registryAuth("x"), running().observed(TaskState.READY))).isFalse();
    assertThat(replaces(same().registryAuth("x"), running().observed(TaskState.PREPARING)))
        .isTrue();
  }

  @Test
  void a_placement_that_suits_replaces_a_task_that_has_no_node_yet() {
    ClusterState state =
        clusterWith(same(), node("n1"), task("web", 1).named("t1").observed(TaskState.PENDING));
    Service changed = same().specVersion(5).constraints("node.labels.zone==a").build();
    assertThat(TaskStaleness.isDirty(state, changed, find(state, "t1"))).isTrue();
  }
}
