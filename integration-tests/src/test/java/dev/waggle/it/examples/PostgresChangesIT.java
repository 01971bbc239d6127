package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.HostRegistries;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Settings, passwords and the image change, in sequence, on a running cluster. */
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PostgresChangesIT {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final String DEPLOY = "waggle stack deploy --resolve-image never";
  private static final String STAY = " --no-rollback-on-failure";
  private static final String CONSENT = " --use-data shop_pg:password";
  private static final String EDIT = "waggle stack exec -T pg patronictl edit-config --force -q ";

  private static final String FILE =
      "include: [waggle:postgres]\\nservices:\\n  pg:\\n    volumes: [./patroni.yml:/recipe/project.yml:ro]\\n";

  /** The engine keeps the old image under that tag, as after an earlier build. */
  private static final String MOVE_TAG =
      """
      printf 'FROM postgres:18-trixie\\nRUN touch /patched' | docker build -t $POSTGRES -
      docker push $POSTGRES
      docker tag postgres:18-trixie $POSTGRES
      """;

  @AutoClose private static ExampleSwarm example;
  private static String password = "first";

  @BeforeAll
  static void deploy() throws IOException {
    example = ExampleSwarm.of("pgch", "10.55.172", 1, 2);
    example.load(ALL, "haproxy:3.2.27-alpine");
    example.load(List.of(1), "postgres:18-trixie");
    example
        .engine(1)
        .run("mkdir /srv/shop; cp " + ExampleSwarm.EXAMPLES + "/postgres/patroni.yml /srv/shop");
    run(0, "printf '" + FILE + "' >compose.yaml; echo DB_PASSWORD=first >.env");
    run(0, DEPLOY);
    sql("create table orders (id int)");
  }

  @AfterEach
  void the_database_takes_writes_and_can_lose_a_machine() {
    example.node(1).await("cd /srv/shop; waggle stack run --rm pg-check", "has two standbys");
    sql("insert into orders values (1)");
  }

  @Test
  @Order(1)
  void the_file_reaches_all_members_and_what_the_operator_has_set_stays() {
    run(0, EDIT + "-p wal_keep_size=2GB");
    change("s/^  parameters:$/&\\n    max_connections: 200/; s/ttl: 20/ttl: 30/");
    run(0, DEPLOY);

    for (int host : ALL) {
      assertThat(
              example.inMember(host, "psql -At -c 'show max_connections' -c 'show wal_keep_size'"))
          .isEqualTo("200\n2GB");
      assertThat(example.inMember(host, "df -m /dev/shm")).contains(" 256 ");
    }
    assertThat(example.inMember(1, "patronictl show-config")).contains("ttl: 30");
  }

  @Test
  @Order(2)
  void a_typo_and_a_conflict_with_the_operator_refuse_the_whole_file() {
    change("s/1GB/3GB/; s/ttl: 30/ttl: 40/; s/^  parameters:$/&\\n    work_men: 8MB/");

    assertThat(run(3, DEPLOY + STAY))
        .contains("PostgreSQL refuses work_men", "-s postgresql.parameters.wal_keep_size=VALUE");
    assertThat(sql("show wal_keep_size")).isEqualTo("2GB");
    change("s/3GB/1GB/; s/ttl: 40/ttl: 30/; /work_men/d");
  }

  @Test
  @Order(3)
  void a_password_that_is_only_in_the_file_is_named() {
    assertThat(run(1, "echo DB_PASSWORD=second >.env; " + DEPLOY)).contains(CONSENT);
    assertThat(run(3, DEPLOY + CONSENT + STAY))
        .contains("gets another POSTGRES_PASSWORD", "A new DB_PASSWORD does not change");
  }

  @Test
  @Order(4)
  void the_database_takes_the_password_first() {
    sql("alter role postgres password 'second'");
    password = "second";
    run(0, DEPLOY + CONSENT);
  }

  @Test
  @Order(5)
  void raising_the_label_brings_the_base_image_that_the_registry_has_now() throws IOException {
    try (HostRegistries registry = new HostRegistries(example.swarm())) {
      String variables =
          "export DOCKER_CONFIG=%s POSTGRES=%s/postgres:18-trixie; "
              .formatted(registry.configuration(), registry.name());
      example.engine(1).run(variables + MOVE_TAG);
      run(
          0,
          "echo '    build: {args: [POSTGRES], labels: [dev.waggle.keep-image=2]}' >>compose.yaml");
      run(0, variables + "PULL_BASE=true " + DEPLOY);
    }

    for (int host : ALL) {
      assertThat(example.inMember(host, "sh -c 'ls /patched; patroni --version'"))
          .startsWith("/patched\npatroni 4.1.");
    }
  }

  private static void change(String script) {
    run(0, "sed -i '" + script + "' patroni.yml");
  }

  private static String sql(String statement) {
    int member = example.primary(ALL.stream().filter(PostgresChangesIT::serves).toList());
    return example.inMember(
        member, "env PGPASSWORD=%s psql -h db -qAtc \"%s\"".formatted(password, statement));
  }

  private static boolean serves(int host) {
    return !example.engine(host).run("docker ps -qf 'name=shop_pg\\.' -f health=healthy").isEmpty();
  }

  private static String run(int exit, String line) {
    return example.node(1).run(exit, "cd /srv/shop; " + line);
  }
}
