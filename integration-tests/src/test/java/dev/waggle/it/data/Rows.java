package dev.waggle.it.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Numbered rows in the shop's database, in its bind, and in the volume of its image. */
final class Rows {
  private static final List<String> WITH_FILES = List.of("uploads", "notes");

  private Terminal engine;
  private final List<String> acknowledged = new ArrayList<>();

  /** Uses the containers on this engine, whether Compose or the swarm started them. */
  Rows(Terminal engine) {
    this.engine = engine;
  }

  void moveTo(Terminal other) {
    engine = other;
  }

  List<String> acknowledged() {
    return List.copyOf(acknowledged);
  }

  void begin() {
    engine.await(in("db", "pg_isready"), "accepting");
    sql("create table rows (number serial, name text)");
    write();
  }

  /** Waits for the services. They must have all rows, and get ten more. */
  void checkAndWrite(String event) {
    engine.await(in("db", "pg_isready"), "accepting");
    assertThat(sql("select name from rows order by number").lines())
        .as("db after %s", event)
        .isEqualTo(acknowledged);
    assertThat(engine.run(in("db", "ls /data"))).as(event).doesNotContain("two-writers");
    for (String service : WITH_FILES) {
      engine.await(in(service, "echo runs"), "runs");
      assertThat(engine.run(in(service, "cat /data/rows")).lines())
          .as("%s after %s", service, event)
          .isEqualTo(acknowledged);
    }
    write();
  }

  private void write() {
    List<String> more =
        IntStream.rangeClosed(1, 10)
            .mapToObj(i -> "row-" + (acknowledged.size() + i) + "-end")
            .toList();
    sql("insert into rows (name) values ('" + String.join("'), ('", more) + "')");
    WITH_FILES.forEach(service ->
        engine.run(
            in(service, "sh -c 'printf \"%s\\n\" " + String.join(" ", more) + " >>/data/rows'")));
    acknowledged.addAll(more);
  }

  private String sql(String statement) {
    return engine.run(in("db", "psql -Atc \"" + statement + "\""));
  }

  private static String in(String service, String command) {
    return "docker exec \"$(docker ps -qf name=shop.%s)\" %s".formatted(service, command);
  }

  /** Imports the images on every machine, so that a misplaced task would run. */
  static void importImages(FaultSwarm swarm) {
    Hosts hosts = swarm.hosts();
    Path tree = hosts.directory(1).resolve("postgres.tar");
    Command.of("tools/postgres-tree", tree.toString()).run().required();
    for (int host : swarm.machines()) {
      Terminal.ofEngine(hosts, host)
          .run(
              """
              docker import -c 'USER postgres' -c 'ENV PGHOST=/tmp' -c 'CMD ["database"]' %s postgres:local
              docker create --name base busybox
              docker commit -c 'VOLUME /data' base notes:local
              docker rm base\
              """
                  .formatted(tree));
    }
  }
}
