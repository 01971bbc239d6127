package dev.waggle.manager.core.reading.data;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.tasks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NodeFixture;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.api.DataSize;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.DataReport.VolumeCopy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeScanTest {
  private static final String PIN = "dev.waggle.volume.";

  private final Map<NodeId, DataReport> reports = new HashMap<>();
  private final NodeFixture holder = node("a").label(PIN + "data", "here");
  private final ServiceFixture db = mounting("volume", "data");

  @Test
  void a_silent_node_keeps_its_pins_and_what_waits_for_it_is_named() {
    has("b", "two", List.of());
    VolumeListing listing = list(holder.down(), node("b"), db, task("db", 1));
    assertThat(rows(listing)).containsExactly("data [a] pinned UNKNOWN 0 [db] []");
    assertThat(listing.silent()).containsExactly("a does not answer");
    assertThat(listing.rows().getFirst().advice().orElseThrow())
        .startsWith("db: it waits for volume data on a");
  }

  @Test
  void each_copy_has_the_size_from_its_own_node_and_an_older_node_tells_none() {
    String report = "{\"Storage\":\"%s\",\"Volumes\":[{\"Name\":\"data\"}]%s}";
    reports.put(
        nodeId("a"),
        EngineJson.log()
            .fromJson(
                report.formatted("one", ",\"Sizes\":{\"data\":{\"Bytes\":5}}"), DataReport.class));
    reports.put(
        nodeId("b"), EngineJson.log().fromJson(report.formatted("two", ""), DataReport.class));
    assertThat(list(holder, node("b")).rows())
        .extracting(row -> row.size().flatMap(DataSize::bytes))
        .containsExactly(Optional.of(5L), Optional.empty());
  }

  @Test
  void a_missing_volume_is_gone_only_if_it_was_written() {
    has("a", "one", List.of());
    Node both = NodePins.withUnwritten(holder.build(), LocalData.volume("new"));
    VolumeListing listing = list(() -> Stream.of(both));
    assertThat(rows(listing))
        .containsExactly("data [a] pinned GONE 0 [] []", "new [a] pinned UNWRITTEN 0 [] []");
    assertThat(commands(listing)).containsExactly("waggle volume reset data");
  }

  @Test
  void nobody_is_told_to_stop_a_cluster_whose_member_has_lost_its_volume() {
    has("a", "one", List.of());
    Service plain = mounting("volume", "pg-{{.Task.Slot}}").replicas(3).build();
    Service cluster =
        plain.withSpec(plain.spec().withLabels(Map.of("dev.waggle.max-unavailable", "1")));
    VolumeListing listing = list(node("a").label(PIN + "pg-1", "here"), () -> Stream.of(cluster));
    assertThat(commands(listing)).containsExactly("waggle volume reset pg-1");
    assertThat(listing.rows().getFirst().advice().orElseThrow()).doesNotContain("Scale");
  }

  @Test
  void nodes_of_one_engine_have_no_copies() {
    List.of("a", "b").forEach(node -> has(node, "one", List.of("data", "loose", "f".repeat(64))));
    VolumeListing listing = list(holder, node("b"));
    assertThat(rows(listing))
        .containsExactly("data [a] pinned PRESENT 1 [] []", "loose [a, b] PRESENT 1 [] []");
    assertThat(listing.unusedAnonymous()).isOne();
  }

  @Test
  void copies_need_a_choice_only_for_a_service_that_would_follow_it() {
    List.of("a", "b").forEach(node -> has(node, node, List.of("data")));
    assertThat(commands(list(node("a"), node("b"), db)))
        .containsExactly(
            "docker node update --label-add " + PIN + "data=here a",
            "docker node update --label-add " + PIN + "data=here b");
    assertThat(rows(list(holder, node("b"), db)))
        .containsExactly("data [a] pinned PRESENT 2 [db] []", "data [b] PRESENT 2 [] []");
    assertThat(commands(list(node("a"), node("b"), db.global()))).isEmpty();
  }

  @Test
  void a_task_on_another_copy_is_named() {
    Clusters.Part[] parts = {holder, node("b"), db, task("db", 1)};
    has("a", "one", List.of("data"));
    has(
        "b",
        "two",
        List.of("data"),
        user("db.1", true, tasks(clusterWith(parts), "db").getFirst().key(), "data"));
    assertThat(list(parts).rows().get(1).advice().orElseThrow())
        .startsWith("db uses this copy, but the pinned one is on a");
  }

  @Test
  void foreign_containers_are_users_also_of_anonymous_volumes() {
    String anonymous = "f".repeat(64);
    has(
        "a",
        "one",
        List.of("data", anonymous),
        user("shop-db-1", true, "", "data"),
        user("old", false, "no id", anonymous));
    VolumeListing listing = list(holder, db);
    assertThat(rows(listing))
        .containsExactly(
            "data [a] pinned PRESENT 1 [db] [shop-db-1]",
            anonymous + " [a] PRESENT 1 [] [old (stopped)]");
    assertThat(listing.rows().getFirst().advice().orElseThrow()).contains("shop-db-1 can write");
  }

  @ParameterizedTest
  @CsvSource({
    "FILLED, PRESENT 1 [db] [backup]",
    "MISSING, GONE 0 [db] []",
    "UNKNOWN, UNKNOWN 0 [db] []"
  })
  void a_pinned_path_is_listed_by_its_path(Content content, String shown) {
    ServiceFixture binds = mounting("bind", "/srv/db");
    String key = DataClaims.mounted(binds.build().spec()).getFirst().key();
    NodeFixture pinned = node("a").label(PIN + key, "here");
    reports.put(
        nodeId("a"),
        new DataReport(
            "one",
            List.of(),
            List.of(new HostPath("/srv/db", content, "/srv/db", "1", false)),
            List.of(user("backup", true, "", "/srv")),
            Map.of()));
    assertThat(new VolumeScan(clusterWith(pinned, binds)).query().paths())
        .containsExactly("/srv/db");
    assertThat(rows(list(pinned, binds))).containsExactly("/srv/db [a] pinned " + shown);
    assertThat(rows(list(pinned))).containsExactly(key + " [a] pinned UNKNOWN 0 [] []");
    assertThat(rows(list(node("a"), binds))).isEmpty();
  }

  @Test
  void the_limit_spares_what_needs_a_person() {
    has("a", "one", IntStream.range(0, VolumeListing.MAX_ROWS).mapToObj(n -> "cache" + n).toList());
    VolumeListing listing = list(holder);
    assertThat(rows(listing))
        .hasSize(VolumeListing.MAX_ROWS)
        .endsWith("data [a] pinned GONE 0 [] []");
    assertThat(listing.moreRows()).isOne();
  }

  private static ServiceFixture mounting(String type, String source) {
    String json =
        "{\"ContainerSpec\":{\"Mounts\":[{\"Type\":\"%s\",\"Source\":\"%s\"}]}}"
            .formatted(type, source);
    return service("db").replicas(1).task(_ -> EngineJson.api().fromJson(json, TaskSpec.class));
  }

  private static DataUser user(String name, boolean running, String task, String source) {
    return new DataUser(
        name, running, task, "", "", List.of(new UsedMount(source, "/data", true, false)));
  }

  private void has(String node, String storage, List<String> volumes, DataUser... users) {
    reports.put(
        nodeId(node),
        new DataReport(
            storage,
            volumes.stream().map(name -> new VolumeCopy(name, false, name.length() == 64)).toList(),
            List.of(),
            List.of(users),
            Map.of()));
  }

  private VolumeListing list(Clusters.Part... parts) {
    return new VolumeScan(clusterWith(parts)).listing(new Inventory(reports, Map.of()));
  }

  private static Stream<String> commands(VolumeListing listing) {
    return listing.rows().stream().flatMap(row -> row.command().stream());
  }

  private static Stream<String> rows(VolumeListing listing) {
    return listing.rows().stream()
        .map(row ->
            "%s %s%s %s %s %s %s"
                .formatted(
                    row.name(),
                    row.nodes().names(),
                    row.pinned() ? " pinned" : "",
                    row.state(),
                    row.copies(),
                    row.services().names(),
                    row.containers().names()));
  }
}
