package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.values.Checkout;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.UsedMount;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compose has run with {@code -p prod}, and the stack is called {@code shop}. */
class OtherProjectTest extends MovedProject {
  private static final String FILE = "services: {" + DB + "}\nvolumes: {data: {}}";

  private void ranIn(String place, String service, String volume, String target) {
    disks.fill(volume, "n2");
    List<UsedMount> mounts = List.of(new UsedMount(volume, target, true, volume.length() == 64));
    disks.containers.put(
        "n2",
        List.of(new DataUser("prod-db-1", false, "", "prod", service, mounts, Optional.of(place))));
  }

  private DeployRequest request() {
    return shop.request(FILE).withDirectory(Optional.of(directory));
  }

  @Test
  void an_empty_start_needs_a_consent_once() {
    ranIn(directory, "db", "prod_data", "/db");
    assertThatThrownBy(() -> deploy(DB))
        .hasMessageContainingAll(
            "prod-db-1 on n2", "COMPOSE_PROJECT_NAME=prod", "--use-data shop_db:empty");
    useData = List.of("shop_db:empty");
    deploy(DB);
    useData = List.of();
    assertThat(deploy(DB.replace("db:1", "db:2")).changes()).isNotEmpty();
  }

  @Test
  void the_advised_name_finds_the_data_and_leaves_room_for_a_second_stack() {
    ranIn(directory, "db", "prod_data", "/db");
    assertThat(data(shop.submit(shop.command("prod", request())).plan().orElseThrow()))
        .containsExactly("prod_data: found on n2; db stays there");
    assertThat(deploy(DB).useData()).isEmpty();
  }

  @Test
  void an_anonymous_volume_counts_unless_the_file_renews_it() {
    ranIn(directory, "db", "a".repeat(64), "/db");
    assertThatThrownBy(() -> deploy("db: {image: db}")).hasMessageContaining("shop_db:empty");
    deploy("db: {image: db, deploy: {labels: [dev.waggle.volumes.anonymous=renew]}}");
  }

  @ParameterizedTest
  @CsvSource({
    "/srv/blog, db, prod_data, /db",
    "/srv/shop, search, prod_data, /db",
    "/srv/shop, db, prod_data, /other",
    "/srv/shop, db, shop_data, /db"
  })
  void unrelated_or_same_data_needs_none(String place, String service, String volume, String at) {
    ranIn(place, service, volume, at);
    assertThat(deploy(DB).useData()).isEmpty();
  }

  @Test
  void a_stack_that_finds_its_own_data_needs_none() {
    ranIn(directory, "db", "prod_data", "/db");
    disks.fill("shop_data", "n3");
    assertThat(deploy(DB).useData()).isEmpty();
  }

  @Test
  void a_cache_needs_none() {
    ranIn(directory, "db", "prod_data", "/db");
    String cache = DB.replace("]}", "], deploy: {labels: [dev.waggle.volumes=per-node]}}");
    assertThat(deploy(cache).useData()).isEmpty();
  }

  @Test
  void an_environment_needs_none() {
    ranIn(directory, "db", "prod_data", "/db");
    DeployRequest staging =
        request()
            .withCheckout(Optional.of(new Checkout(Optional.empty(), List.of(), false, "staging")));
    assertThat(shop.submit(shop.command("shop-staging", staging)).plan().orElseThrow().useData())
        .isEmpty();
  }
}
