package dev.waggle.it.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A project with {@code build:} runs on three machines that have no registry. */
@Timeout(1800)
class ImagesIT {
  private static final int BUILDER = 1;
  private static final String SITE = "cd /srv/site; ";
  private static final String LAST_LAYER = "docker image inspect -f '{{index .RootFS.Layers 1}}' ";

  @AutoClose private static FaultSwarm swarm;
  private final Hosts hosts = swarm.hosts();
  private final Terminal builder = new Terminal(hosts, BUILDER, swarm.nodes().socket(BUILDER));
  private final Terminal manager = new Terminal(hosts, 2, swarm.nodes().socket(2));

  /** A revision of the stack, with the digest of the layer that only its image has. */
  private record Release(int number, StoredImageName image, String layer) {}

  @BeforeAll
  static void form() throws IOException {
    Hosts.assumePossible();
    Hosts.assumeInstalled("curl");
    swarm = FaultSwarm.of(Swarms.ofWaggle(Swarms.hosts("imgs", "10.55.17")), 3, 0);
  }

  @Test
  void images_outlast_their_builder_and_reach_only_their_tasks() throws IOException {
    builder.checkOut("site.yaml", "/srv/site");
    builder.run(SITE + "printf 'FROM busybox\\nCOPY page /page\\n' >Dockerfile");
    allowWebOn(2);
    Release first = deploy(1);
    Release second = deploy(2);
    Release third = deploy(3);

    String tasks = manager.run("docker stack ps -q site");
    assertThat(deploy(3)).isEqualTo(third);
    assertThat(manager.run("docker stack ps -q site")).isEqualTo(tasks);

    rollBackWithoutTheBuilder(first);
    healADamagedFile(second);
    makeTheBuilderAWorker();
    assertThat(readAsWorker(first, Paths.MANIFEST)).isEqualTo("404");
    assertThat(readAsWorker(second, second.layer())).isEqualTo("404");
    assertThat(askAsWorker("POST", Paths.IMAGES + "?source=busybox")).isEqualTo("403");
    assertThat(builder.run(1, "waggle image add busybox")).contains("manager");
    assertThat(manager.run("waggle image ls")).doesNotContain("busybox");

    waitForAHolder(first);
    assertThat(readAsWorker(first, first.layer())).isEqualTo("200");
    assertThat(readAsWorker(first, second.layer())).isEqualTo("404");
    assertThat(readAsWorker(second, second.layer())).isEqualTo("404");
    assertThat(manager.run("docker service ps site_web")).doesNotContain("Rejected", "Failed");
    assertThat(manager.run("docker service ps --no-trunc --format {{.Error}} copy").lines())
        .allMatch(error -> error.isEmpty() || error.contains("the image is lost"));
  }

  private Release deploy(int number) {
    // The padding makes the layer longer than one block of a transfer.
    builder.run(SITE + "(echo release " + number + "; seq 100000) >page; waggle stack deploy");
    String image =
        manager.run(
            "docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}' site_web");
    Release release =
        new Release(
            number, StoredImageName.parse(image).orElseThrow(), engine(2).run(LAST_LAYER + image));
    awaitPage(2, "site_web", release);
    return release;
  }

  private void rollBackWithoutTheBuilder(Release release) {
    engine(BUILDER).run("docker system prune -af");
    swarm.nodes().powerOff(BUILDER);
    manager.await("docker node ls", "Down");
    for (int host : swarm.allBut(BUILDER)) {
      assertThat(engine(host).run("docker system prune -af >/dev/null; docker images"))
          .doesNotContain(release.image().hash());
    }
    allowWebOn(3);
    manager.run("docker node update --availability drain " + hosts.name(2));
    rollBack(release);
  }

  /** The task's node asks its own manager first. */
  private void healADamagedFile(Release release) throws IOException {
    Path file = file(3, release);
    byte[] intact = Files.readAllBytes(file);
    byte[] damaged = intact.clone();
    damaged[damaged.length / 2]++;
    Files.write(file, damaged);

    rollBack(release);

    FaultSwarm.eventually("an intact copy")
        .until(() -> Arrays.equals(Files.readAllBytes(file), intact));
  }

  private void makeTheBuilderAWorker() {
    swarm.nodes().powerOn(BUILDER);
    swarm.awaitHealthy();
    manager.run("docker node demote " + hosts.name(BUILDER));
    builder.await("docker info -f '{{.Swarm.ControlAvailable}}'", "false");
    builder.await("echo \"[$(ls " + images(BUILDER) + ")]\"", "[]");
  }

  private void waitForAHolder(Release release) throws IOException {
    byte[] layer = Files.readAllBytes(file(2, release));
    Files.delete(file(2, release));
    Files.delete(file(3, release));
    manager.run(
        "docker service create -d --name copy --stop-signal KILL --constraint node.role==worker %s sleep 100000"
            .formatted(release.image()));
    // The task waits, or is rejected if the managers have noticed the loss.
    manager.await("docker service ps --no-trunc copy", "has no copy");

    Files.write(file(2, release), layer);

    awaitPage(BUILDER, "copy", release);
    FaultSwarm.eventually("a second copy").until(() -> Files.exists(file(3, release)));
  }

  private void rollBack(Release release) {
    manager.run("waggle stack rollback --yes site " + release.number());
    awaitPage(3, "site_web", release);
  }

  private void allowWebOn(int host) {
    manager.run("docker node update --label-add web=yes " + hosts.name(host));
  }

  private void awaitPage(int host, String service, Release release) {
    engine(host)
        .await(
            "docker exec $(docker ps -qf name=" + service + ") head -n 1 /page",
            "release " + release.number());
  }

  private String readAsWorker(Release release, String part) {
    return askAsWorker("GET", String.join("/", Paths.AGENT_IMAGES, release.image().hash(), part));
  }

  /**
   * Returns the status of a manager's answer to a request with the former builder's certificate.
   */
  private String askAsWorker(String method, String path) {
    return builder.run(
        """
        cd %s/node; curl -sS -o /dev/null -w '%%{http_code}' --noproxy '*' --connect-to ::%s \
          --cacert ca.pem --cert cert.pem --key key.pem -X %s 'https://swarm-manager%s'\
        """
            .formatted(swarm.nodes().dataDirectory(BUILDER), hosts.address(2, 2377), method, path));
  }

  private Terminal engine(int host) {
    return Terminal.ofEngine(hosts, host);
  }

  private static Path images(int host) {
    return swarm.nodes().dataDirectory(host).resolve("images");
  }

  private static Path file(int host, Release release) {
    return images(host).resolve(release.layer().replace("sha256:", ""));
  }
}
