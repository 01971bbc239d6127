package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.protocol.data.DataReport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No service starts without the files that the client has at the source of its bind. */
class MissingFilesTest extends MovedProject {
  private static String web(String bind, int replicas) {
    return "web: {image: w, scale: %d, volumes: ['%s']}".formatted(replicas, bind);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_filled_directory_starts_empty_only_with_rw(int replicas) {
    directories.put("www", ClientDirectory.UNREAD);
    assertThatThrownBy(() -> deploy(web("./www:/w", replicas)))
        .hasMessageContainingAll("/srv/shop/www", ":ro", ":rw");
    assertThat(deploy(web("./www:/w:rw", replicas)).notes().toString()).contains("starts empty");
    assertThat(deploy(web("./www:/w", replicas)).changes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void what_is_too_large_to_send_must_be_on_a_node(boolean isFile) {
    directories.put("big", ClientDirectory.UNREAD.withFile(isFile).withProblem("is too large"));
    String web = web("./big:/b:ro", 1);
    assertThatThrownBy(() -> deploy(web)).hasMessageContainingAll("too large", "/srv/shop/big");
    disks.silent.add("n3");
    assertThatThrownBy(() -> deploy(web)).hasMessageContaining("n3 does not answer");
    disks.silent.clear();
    disks.fill("/srv/shop/big", "n3");
    deploy(web);
    assertThat(nodesOf("web")).containsExactly("n3");
    disks.silent.add("n3");
    assertThat(deploy(web).changes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicas_need_the_files_on_each_of_their_nodes(boolean isFile) {
    directories.put("big", ClientDirectory.UNREAD.withFile(isFile).withProblem("is too large"));
    disks.fill("/srv/shop/big", "n1");
    String web = web("./big:/b:ro", 3);
    assertThatThrownBy(() -> deploy(web)).hasMessageContaining("n2 and n3");
    deploy(web.replace("]}", "], deploy: {placement: {constraints: [node.hostname==n1]}}}"));
    assertThat(nodesOf("web")).containsOnly("n1");
  }

  @ParameterizedTest
  @CsvSource({"db.sqlite,''", "acme.json,''", "users.yml,:rw"})
  void a_file_that_tasks_write_stays_a_bind_on_its_node(String file, String mode) {
    shop.files.put(file, "rows");
    String web = web("./" + file + ":/f" + mode, 1);
    assertThatThrownBy(() -> deploy(web)).hasMessageContainingAll("/srv/shop/" + file, ":ro");
    disks.fill("/srv/shop/" + file, "n2");
    deploy(web);
    assertThat(mounts("web")).hasSize(1);
    assertThat(nodesOf("web")).containsExactly("n2");
  }

  @ParameterizedTest
  @CsvSource({"db.sqlite,:ro", "database.yml,''"})
  void other_files_become_configs(String file, String mode) {

    shop.files.put(file, "rows");
    deploy(web("./" + file + ":/f" + mode, 1));
    assertThat(mounts("web")).isEmpty();
  }

  @Test
  void an_empty_file_does_not_turn_into_a_directory() {
    directories.put("acme.json", ClientDirectory.ofFile(0));
    String web = web("./acme.json:/acme.json:rw", 1);
    assertThatThrownBy(() -> deploy(web)).hasMessageContaining("/srv/shop/acme.json");
    disks.of("n3").put("/srv/shop/acme.json", DataReport.Content.EMPTY);
    deploy(web);
    assertThat(nodesOf("web")).containsExactly("n3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void only_the_node_of_its_other_data_needs_the_files(boolean isDeployed) {
    disks.fill("shop_data", "n1");
    if (isDeployed) {
      deploy(DB);
    }
    directories.put("big", ClientDirectory.UNREAD.withProblem("is too large"));
    disks.fill("/srv/shop/big", "n2");
    disks.fill("/srv/shop/big", "n3");
    String db = DB.replace("]}", ", './big:/b:ro']}");
    assertThatThrownBy(() -> deploy(db)).hasMessageContaining("on n1, where");
    disks.of("n3").remove("/srv/shop/big");
    disks.fill("/srv/shop/big", "n1");
    deploy(db);
    assertThat(nodesOf("db")).containsExactly("n1");
  }
}
