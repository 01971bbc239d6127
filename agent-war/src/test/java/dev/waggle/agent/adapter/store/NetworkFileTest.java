package dev.waggle.agent.adapter.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.node.FileStamp;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests storing a large network table with a separate file of changes. */
class NetworkFileTest {
  private static final NetworkTable LARGE = Shop.withServices(260);
  private static final DesiredNetworks FIRST = Shop.desired(1, LARGE);
  private static final DesiredNetworks SECOND =
      FIRST.with(
          Shop.with(LARGE, "web1", row -> row.withTrafficState(MemberRow.TrafficState.LEAVING)));
  private static final DesiredNetworks THIRD =
      FIRST.with(SECOND.table().apply(NetworkTable.EMPTY, List.of(Shop.id("web2"))));

  private final Path data;
  private final Path table;
  private final Path changes;
  private final NetworkFile file;

  NetworkFileTest(@TempDir Path data) throws IOException {
    this.data = data;
    table = Files.createDirectories(data.resolve("agent")).resolve("network.json");
    changes = table.resolveSibling("network-changes.json");
    file = new NetworkFile(data);
    file.write(FIRST);
  }

  private Optional<DesiredNetworks> afterRestart() {
    return new NetworkFile(data).read();
  }

  @Test
  void a_change_writes_only_the_rows_that_differ() throws IOException {
    String stamp = FileStamp.of(table);
    file.write(SECOND);
    file.write(THIRD);

    assertThat(FileStamp.of(table)).isEqualTo(stamp);
    assertThat(Files.size(changes)).isLessThan(1_000);
    assertThat(afterRestart()).contains(THIRD);
  }

  @Test
  void the_first_file_always_has_the_networks_which_the_doctor_reads_there() {
    file.write(FIRST.with(LARGE.apply(NetworkTable.EMPTY, List.of(Shop.BACK.id().value()))));

    assertThat(changes).doesNotExist();
  }

  @Test
  void changes_that_a_crash_has_left_do_not_count_for_a_newer_table() throws IOException {
    file.write(THIRD);
    byte[] left = Files.readAllBytes(changes);
    new NetworkFile(data).write(SECOND); // the first write of a process is whole
    Files.write(changes, left);

    assertThat(afterRestart()).contains(SECOND);
  }

  @Test
  void a_table_that_somebody_has_deleted_is_written_with_the_next_change() throws IOException {
    Files.delete(table);
    file.write(SECOND);

    assertThat(afterRestart()).contains(SECOND);
  }

  @Test
  void without_its_changes_an_old_table_is_not_used_at_any_start() throws IOException {
    file.write(SECOND);
    Files.writeString(changes, "{");

    assertThat(afterRestart()).isEmpty();
    assertThat(afterRestart()).isEmpty();
  }

  private DesiredNetworks grow() {
    DesiredNetworks desired = FIRST;
    for (int services : List.of(600, 1_000, 1_001)) {
      desired = FIRST.with(Shop.withServices(services));
      file.write(desired);
    }
    return desired;
  }

  @Test
  void a_deployment_writes_each_row_once() throws IOException {
    String stamp = FileStamp.of(table);
    DesiredNetworks grown = grow();

    assertThat(FileStamp.of(table)).isEqualTo(stamp);
    assertThat(Files.size(table.resolveSibling("network-changes.2.json"))).isLessThan(2_000);
    assertThat(afterRestart()).contains(grown);
  }

  @Test
  void a_chain_that_would_outgrow_its_table_is_joined() {
    grow();
    file.write(SECOND);

    assertThat(data.resolve("agent")).isDirectoryNotContaining("glob:**/network-changes*");
    assertThat(afterRestart()).contains(SECOND);
  }

  @Test
  void a_deleted_link_is_made_up_for_with_the_next_change() throws IOException {
    grow();
    Files.delete(changes);
    DesiredNetworks next = FIRST.with(Shop.withServices(1_002));
    file.write(next);

    assertThat(afterRestart()).contains(next);
  }

  @Test
  void a_damaged_link_voids_the_table() throws IOException {
    grow();
    Files.writeString(table.resolveSibling("network-changes.1.json"), "{");

    assertThat(afterRestart()).isEmpty();
    assertThat(afterRestart()).isEmpty();
  }
}
