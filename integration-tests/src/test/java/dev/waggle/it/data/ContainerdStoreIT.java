package dev.waggle.it.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Builds, runs and moves on engines with containerd's image store, the default since engine 29. The
 * base image comes gzipped from a registry: an engine that has its layers from a stored image skips
 * their download, and then cannot export what the legacy builder makes of them.
 */
@Timeout(1800)
class ContainerdStoreIT {
  private static final String BASE = "127.0.0.1:5000/base";
  private static final String LEGACY = "cd /srv/site; export DOCKER_BUILDKIT=0; ";
  private static final String BUILDX = "cd /srv/site; export DOCKER_CONFIG=/srv/docker; ";
  private static final String ROWS = "waggle stack exec -T db cat /data/rows";

  @AutoClose private static FaultSwarm swarm;

  private final Hosts hosts = swarm.hosts();
  private final Terminal first = new Terminal(hosts, 1, swarm.nodes().socket(1));
  private final Terminal second = new Terminal(hosts, 2, swarm.nodes().socket(2));

  @BeforeAll
  static void form() throws IOException {
    Hosts.assumePossible();
    Hosts.assumeInstalled("docker-registry", "docker-buildx");
    assumeTrue("true".equals(System.getenv("HOSTS_CONTAINERD")), "HOSTS_CONTAINERD is not true");
    swarm = FaultSwarm.of(Swarms.ofWaggle(Swarms.hosts("cntd", "10.55.19")), 2, 0);
  }

  @Test
  void each_manager_builds_or_says_what_to_install() {
    prepare(1);
    prepare(2);
    pushBase();
    first.run(LEGACY + "echo one >page; waggle stack deploy");
    awaitPages("one");

    // Later engines export this image, too.
    String said = second.run(LEGACY + "echo two >page; waggle stack deploy || echo exit $?");
    if (!said.contains("has converged")) {
      assertThat(said).contains("install the package docker-buildx").endsWith("exit 1");
      awaitPages("one");
    }
    second.run(BUILDX + "waggle stack deploy");
    awaitPages("two");

    migrateBeforeTheRelease();
    moveTheData();
    first.run(BUILDX + "waggle stack rollback --yes site 1");
    awaitPages("one");
    assertThat(first.run("docker stack ps site")).doesNotContain("Rejected");
  }

  /** The registries of both machines serve the same files. */
  private void prepare(int host) {
    Terminal engine = Terminal.ofEngine(hosts, host);
    assertThat(engine.run("docker info")).contains("io.containerd.snapshotter.v1");
    engine.checkOut("built.yaml", "/srv/site");
    engine.run(
        """
        cd /srv; printf 'FROM %s\\nCOPY page /page\\n' >site/Dockerfile
        mkdir -p docker/cli-plugins; ln -s "$(command -v docker-buildx)" docker/cli-plugins
        echo '{version: 0.1, storage: {filesystem: {rootdirectory: %s}}, http: {addr: "127.0.0.1:5000"}}' >registry.yml
        OTEL_TRACES_EXPORTER=none setsid docker-registry serve registry.yml >registry.log 2>&1 </dev/null &\
        """
            .formatted(BASE, hosts.directory(1).resolve("registry")));
    engine.await("cat /srv/registry.log", "listening on");
  }

  /** Its one layer is in no engine afterwards. */
  private void pushBase() {
    Terminal.ofEngine(hosts, 1)
        .run(
            """
            docker run --name base --network none busybox touch /base
            docker export base | docker import - %1$s
            docker push -q %1$s; docker rm base; docker rmi %1$s\
            """
                .formatted(BASE));
  }

  private void migrateBeforeTheRelease() {
    first.run(
        BUILDX
            + "echo three >page; waggle stack run --build --rm db sh -c 'cat /page >>/data/rows'");
    assertThat(first.run(BUILDX + ROWS)).isEqualTo("three");
    awaitPages("two");
  }

  private void moveTheData() {
    String home =
        first.run("docker service ps -f desired-state=running --format {{.Node}} site_db");
    first.run("waggle volume move site_data " + hosts.name(home.equals(hosts.name(1)) ? 2 : 1));
    first.run(BUILDX + "waggle stack run --rm tool");
    assertThat(first.run(BUILDX + ROWS).lines()).containsExactly("three", "tool");
  }

  private void awaitPages(String text) {
    for (int host : swarm.machines()) {
      Terminal.ofEngine(hosts, host)
          .await("docker exec $(docker ps -qf name=site_web) cat /page || true", text);
    }
  }
}
