package dev.waggle.sim.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.sim.world.Dice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The Compose file of one stack: a database, and two services that share uploads. The seed draws
 * where they keep their data, and whether their images are built.
 */
final class Project {
  static final String DB_TARGET = "/var/lib/db";

  private static final String FILE =
      """
      services:
        %s:
          %s
          network_mode: host
          volumes: ["%s:/var/lib/db:rw"%s]
          deploy: {replicas: 1, placement: {constraints: [%s]}}
        app:
          %s
          network_mode: host
          volumes: ["%7$s:/uploads:rw"]
          deploy: {replicas: 1}
        thumbs:
          image: thumbs:1
          network_mode: host
          volumes: ["%7$s:/pictures:rw"]
          deploy: {replicas: 1}
      volumes: {rows: {}, uploads: {}, named-rows: {name: all-rows}, named-uploads: {name: all-uploads}}
      """;

  private final String name;
  private final String rows;
  private final String uploads;
  private final boolean buildsDb;
  private final boolean buildsApp;
  private String db = "db";

  /**
   * What one deploy asks for.
   *
   * @param constraint of the database; may be empty
   * @param settings a directory that the database also needs; may be empty
   */
  record Release(String db, long number, boolean prune, String constraint, String settings) {}

  Project(String name, Dice dice) {
    this(name, source("rows", dice), source("uploads", dice), dice.chance(0.5), dice.chance(0.5));
  }

  private Project(String name, String rows, String uploads, boolean buildsDb, boolean buildsApp) {
    this.name = name;
    this.rows = rows;
    this.uploads = uploads;
    this.buildsDb = buildsDb;
    this.buildsApp = buildsApp;
  }

  /** A volume of the stack, one of all stacks, an absolute path, or a relative one. */
  private static String source(String data, Dice dice) {
    return dice.oneOf(List.of("", "named-", "/srv/", "./")) + data;
  }

  /** The same file under another stack's name. Its author may have thought of the uploads. */
  Project as(String other, Dice dice) {
    return new Project(other, rows, dice.chance(0.7) ? "uploads" : uploads, buildsDb, buildsApp);
  }

  String name() {
    return name;
  }

  /** The name of the database's service. */
  String db() {
    return db;
  }

  void rename(String next) {
    db = next;
  }

  boolean buildsDb() {
    return buildsDb;
  }

  /** The services that the client builds, by their names in the swarm. */
  List<String> built(Release release) {
    return Stream.of(buildsDb ? release.db() : "", buildsApp ? "app" : "")
        .filter(service -> !service.isEmpty())
        .map(service -> name + "_" + service)
        .toList();
  }

  List<String> relativePaths() {
    return Stream.of(rows, uploads)
        .filter(source -> source.startsWith("./"))
        .map(source -> source.substring(2))
        .toList();
  }

  DeployRequest request(Release release, String directory) {
    String file =
        FILE.formatted(
            release.db(),
            buildsDb ? "build: db" : "image: postgres:" + release.number(),
            rows,
            release.settings().isEmpty()
                ? ""
                : ", {type: bind, source: %s, target: /etc/db, read_only: true}"
                    .formatted(release.settings()),
            release.constraint(),
            buildsApp ? "build: app" : "image: app:" + release.number(),
            uploads);
    return DeployRequest.of(
            KeptSource.NONE
                .source()
                .withFiles(Map.of("compose.yaml", Payload.of(file.getBytes(UTF_8))))
                .withDirectory(Optional.of(directory)))
        .withResolveImage(Optional.of(DeployRequest.ResolveImage.NEVER))
        .withNoPrune(Optional.of(!release.prune()));
  }

  @Override
  public String toString() {
    return "%s with %s%s and %s%s"
        .formatted(name, rows, buildsDb ? " (built)" : "", uploads, buildsApp ? " (built)" : "");
  }
}
