package dev.waggle.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.data.Terminal;
import dev.waggle.it.examples.ExampleSwarm;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code examples/postgres/settings.py} with real etcd and PostgreSQL, in one container. */
@Timeout(1800)
class PostgresSettingsIT {
  private static final int REFUSED = 3;
  private static final String STRICT = "--strict";
  private static final String IN_MEMBER = "docker exec -i -u postgres member ";
  private static final Hosts HOSTS = Swarms.hosts("pgst", "10.55.173");
  private static final Terminal SHELL = Terminal.ofEngine(HOSTS, 1);

  @BeforeAll
  static void start() throws IOException {
    Hosts.require("micromamba");
    HOSTS.up(1);
    ExampleSwarm.load(HOSTS, 1, "postgres:18-trixie");
    SHELL.run("install -D -m 644 -t /srv/recipe ../examples/postgres/settings.py");
    SHELL.run(
        "docker run -d --name member --network none -v /srv/recipe:/recipe --entrypoint etcd"
            + " postgres:18-trixie --data-dir /tmp/etcd");
    SHELL.await(IN_MEMBER + "etcdctl endpoint health || true", "is healthy");
  }

  @AfterAll
  static void stop() {
    HOSTS.down();
  }

  @BeforeEach
  void newCluster() {
    SHELL.run(IN_MEMBER + "etcdctl del --prefix /");
    startWith("1GB", "", 0);
  }

  @Test
  void the_correction_of_a_value_that_was_left_out_takes_effect() {
    assertThat(startWith("2GiB", "", 0)).contains("PostgreSQL refuses wal_keep_size");
    assertThat(live()).contains("1GB");

    startWith("2GB", STRICT, 0);

    assertThat(live()).contains("2GB");
  }

  /** It has no other file to return to, so it would stay down. */
  @Test
  void a_member_may_start_again_with_a_value_that_was_left_out() {
    startWith("2GiB", STRICT, REFUSED);
    startWith("2GiB", STRICT, REFUSED);
    startWith("2GiB", "", 0);

    assertThat(startWith("2GiB", STRICT, 0)).contains("PostgreSQL refuses wal_keep_size");
    startWith("3GiB", STRICT, REFUSED);
    startWith("2GB", STRICT, 0);
    assertThat(startWith("2GiB", STRICT, 0)).as("a rollback").contains("PostgreSQL refuses");
    assertThat(live()).contains("2GB");
  }

  @Test
  void a_conflict_that_was_left_out_ends_when_the_file_goes_back() {
    SHELL.run(IN_MEMBER + "etcdctl put /service/db/config '" + live().replace("1GB", "5GB") + "'");
    assertThat(startWith("2GB", "", 0)).contains("edit-config has set another value");

    startWith("1GB", STRICT, 0);

    assertThat(live()).contains("5GB");
  }

  private static String startWith(String walKeepSize, String option, int exit) {
    SHELL.run(
        "umask 22; sed s/1GB/%s/ ../examples/postgres/patroni.yml >/srv/recipe/patroni.yml"
            .formatted(walKeepSize));
    return SHELL.run(exit, IN_MEMBER + "python3 /recipe/settings.py " + option);
  }

  private static String live() {
    return SHELL.run(IN_MEMBER + "etcdctl get --print-value-only /service/db/config");
  }
}
