package dev.waggle.manager.core.commands.stack;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.protocol.data.DataReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Deploys each kind of mount, and compares the plans, specs and placement with those of 0.5 and
 * 0.6. A difference changes what users' files do. If it is intended, list it in {@code
 * docs/operation/upgrading.md}, and copy only those scenes from {@code target/e96d416-mounts.txt}
 * to {@code corrected-e96d416-mounts.txt}.
 */
class ReleasedMountsTest {
  private static final String ANONYMOUS = "a".repeat(64);

  private static final String VOLUMES =
      """
      volumes:
        data: {}
        old: {external: true}
        nfs: {driver_opts: {type: nfs, o: addr=files, device: ":/export"}}
        plugin: {driver: rexray}
        slots: {name: "data-{{.Task.Slot}}"}
      """;

  private static final Map<String, String> FILES =
      Map.of(
          "app.py", "print(1)",
          "conf/app.conf", "listen 80",
          "pgdata/PG_VERSION", "18",
          "nginx.conf", "listen 80");

  /**
   * @param keys of the service
   * @param source the volume or path that Compose has filled on its machine; empty if there is none
   */
  private record Kind(String keys, String target, String source) {
    static Kind of(String volume, String source) {
      String[] parts = volume.split(":", -1);
      return new Kind(
          "image: app, volumes: ['" + volume + "']", parts[Math.min(1, parts.length - 1)], source);
    }
  }

  private static final List<Kind> KINDS =
      List.of(
          Kind.of("data:/db", "shop_data"),
          Kind.of("data:/db:ro", "shop_data"),
          Kind.of("/db", ANONYMOUS),
          new Kind("image: with-volume", "/db", ANONYMOUS),
          Kind.of("old:/db", "old"),
          Kind.of("nfs:/db", ""),
          Kind.of("plugin:/db", ""),
          Kind.of("slots:/db", "data-1"),
          Kind.of("./conf:/etc/app:ro", "/srv/shop/conf"),
          Kind.of("./conf:/etc/app:rw", "/srv/shop/conf"),
          Kind.of("./conf:/etc/app", "/srv/shop/conf"),
          Kind.of("./pgdata:/db:rw", "/srv/shop/pgdata"),
          Kind.of("./pgdata:/db", "/srv/shop/pgdata"),
          Kind.of("./missing:/db", "/srv/shop/missing"),
          Kind.of("./nginx.conf:/etc/nginx.conf:ro", "/srv/shop/nginx.conf"),
          Kind.of("./nginx.conf:/etc/nginx.conf", "/srv/shop/nginx.conf"),
          Kind.of("/srv/files:/db", "/srv/files"),
          Kind.of("/srv/files:/db:ro", "/srv/files"),
          Kind.of("/usr/src/files:/db", "/usr/src/files"),
          Kind.of("/nfs/files:/db", ""),
          Kind.of("/var/run/docker.sock:/var/run/docker.sock", ""),
          Kind.of("/etc/localtime:/etc/localtime:ro", ""),
          Kind.of("/etc/localtime:/etc/localtime", ""),
          new Kind("image: app, tmpfs: [/tmp]", "/tmp", ""),
          new Kind("build: ., volumes: ['.:/app']", "/app", "/srv/shop"));

  private enum Origin {
    FROM_THE_COMPOSE_MACHINE,
    FROM_ELSEWHERE,
    WITHOUT_COMPOSE
  }

  private final List<String> lines = new ArrayList<>();

  @Test
  void each_kind_of_mount_is_deployed_as_by_0_5() throws IOException {
    for (Kind kind : KINDS) {
      String one = "db: {%s}".formatted(kind.keys());
      record(kind, Origin.WITHOUT_COMPOSE, one);
      if (!kind.source().isEmpty()) {
        record(kind, Origin.FROM_ELSEWHERE, one);
      }
      // Only for relative binds does a client say where it is.
      if (kind.source().startsWith("/srv/shop")) {
        record(kind, Origin.FROM_THE_COMPOSE_MACHINE, one);
      }
      String replicas = "db: {%s, deploy: {replicas: 2}}".formatted(kind.keys());
      record(kind, Origin.FROM_ELSEWHERE, replicas);
      record(kind, Origin.FROM_ELSEWHERE, one + ", " + replicas.replace("db: {", "web: {"));
    }
    Checkout.assertAsReleased("e96d416-mounts.txt", lines);
  }

  private void record(Kind kind, Origin origin, String services) {
    Checkout checkout = new Checkout();
    checkout.files.putAll(FILES);
    checkout.files.put("compose.yaml", "services: {" + services + "}\n" + VOLUMES);
    prepare(checkout.shop.disks);
    if (origin != Origin.WITHOUT_COMPOSE && !kind.source().isEmpty()) {
      leaveDataOfCompose(checkout.shop.disks, kind);
    }
    if (origin == Origin.FROM_THE_COMPOSE_MACHINE) {
      checkout.machine = "n3";
    }
    lines.add("# %s; %s; rules 2".formatted(services, origin));
    lines.addAll(checkout.deploy("shop"));
    checkout.shop.stack().services().forEach(service -> lines.add(spec(service)));
    lines.add("");
  }

  private static void prepare(Disks disks) {
    disks.imageVolumes.put("with-volume", List.of("/db"));
    for (String node : List.of("n1", "n2", "n3")) {
      disks.of(node).put("/var/run/docker.sock", DataReport.Content.SPECIAL);
      disks.fill("/etc/localtime", node);
      disks.fill("/nfs/files", node);
    }
  }

  /** Compose has run on n3, which the scheduler would choose last, and is stopped. */
  private static void leaveDataOfCompose(Disks disks, Kind kind) {
    Stream.of("/srv/shop", "/srv/shop/app.py", kind.source())
        .forEach(source -> disks.fill(source, "n3"));
    DataReport.UsedMount mount =
        new DataReport.UsedMount(
            kind.source(),
            kind.target(),
            !kind.keys().contains(":ro"),
            kind.source().equals(ANONYMOUS));
    disks.containers.put(
        "n3",
        List.of(new DataReport.DataUser("shop-db-1", false, "", "shop", "db", List.of(mount))));
  }

  private static String spec(Service service) {
    Map<String, String> labels = new TreeMap<>(service.spec().labelsOrEmpty());
    labels.keySet().removeIf(key -> !key.startsWith("dev.waggle."));
    ContainerSpec container = service.spec().taskTemplateOrEmpty().containerOrEmpty();
    return "spec %s %s %s, %d configs"
        .formatted(
            service.name(),
            labels,
            EngineJson.api().toJson(container.mounts().orElse(List.of())),
            container.configs().orElse(List.of()).size());
  }
}
