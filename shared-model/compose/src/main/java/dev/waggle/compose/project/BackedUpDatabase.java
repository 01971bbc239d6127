package dev.waggle.compose.project;

import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The database that a backup key names.
 *
 * @param server the service with the files and the login
 * @param entrance the service that clients call: the server, or the replicated database's proxy
 * @param kind the recipe's job
 */
record BackedUpDatabase(BackupKey key, Node server, Node entrance, String kind) {

  private static final String POSTGRES = "postgres";

  /** Bitnami's images have other variables and paths. */
  private static final Pattern IMAGES =
      Pattern.compile(
          "(?!.*bitnami)(?:.*/)?(?:postgres|postgis|pgvector|timescaledb|(mysql|mariadb))");

  private static final Pattern LOGIN =
      Pattern.compile(
          "(POSTGRES_(USER|DB|PASSWORD)|(MYSQL|MARIADB)_(DATABASE|USER|(ROOT_)?PASSWORD))(_FILE)?"
              + "|PGPORT|MYSQL_TCP_PORT");

  static BackedUpDatabase of(BackupKey key, List<Node> services) {
    Node own = key.owner();
    for (Node other : services) {
      if (isProxyOf(own, other) || isProxyOf(other, own)) {
        boolean isProxy = isProxyOf(own, other);
        return new BackedUpDatabase(key, isProxy ? other : own, isProxy ? own : other, POSTGRES);
      }
    }
    String kind = key.node().get("kind").map(Node::text).or(() -> kindOf(own)).orElse("");
    if (!kind.matches("postgres|mysql|mariadb")) {
      throw new LoadException(
          key.node(),
          "cannot tell the kind of this database: write {every: 1h, kind: postgres}, or mysql or mariadb. To save files, put the key on their volume or bind mount");
    }
    if (own.get("network_mode").isPresent()) {
      throw new LoadException(
          key.node(), "the job reaches the database through a network: remove network_mode");
    }
    return new BackedUpDatabase(key, own, own, kind);
  }

  private static Optional<String> kindOf(Node service) {
    return ImageReference.repository(Forms.text(service, "image"))
        .map(IMAGES::matcher)
        .filter(Matcher::matches)
        .map(image -> Objects.requireNonNullElse(image.group(1), POSTGRES));
  }

  /** Knows the recipe {@code postgres} by its shape, so a project's own copy counts, too. */
  private static boolean isProxyOf(Node proxy, Node members) {
    return Forms.text(proxy, "image").contains("haproxy")
        && Forms.names(proxy, "depends_on").contains(members.name())
        && Forms.text(members, "hostname").contains(".Task.Slot")
        && Forms.names(members, "environment").stream()
            .anyMatch(name -> name.startsWith("POSTGRES_"));
  }

  /** The members' own network asks for no password, so the job stays out of it. */
  List<String> networks() {
    List<String> closed = server.equals(entrance) ? List.of() : Forms.names(server, "networks");
    List<String> all = Forms.names(entrance, "networks");
    List<String> open = all.stream().filter(name -> !closed.contains(name)).toList();
    return open.isEmpty() ? all : open;
  }

  /** The server's own image has its version and its extensions. */
  private Optional<Node> image() {
    return key.node()
        .get("image")
        .or(() ->
            server.has("build")
                ? server
                    .get("build")
                    .flatMap(build -> build.get("args"))
                    .flatMap(args -> Forms.pairs(args).get("POSTGRES"))
                : server.get("image"));
  }

  /** Gives the job the address, the image and the login. The server's env files are inlined. */
  void addTo(Node job, Budget budget) {
    image()
        .ifPresent(image -> key.section(job, "build", "args").put("IMAGE", budget.copy(image, 0)));
    Node environment = key.section(job, "environment");
    environment.put(kind.equals(POSTGRES) ? "PGHOST" : "MYSQL_HOST", job.withText(entrance.name()));
    List<String> files = new ArrayList<>();
    for (Node variable : Forms.entries(server, "environment")) {
      String name = variable.name();
      boolean isOfKind = name.startsWith("P") == kind.equals(POSTGRES);
      if (isOfKind && LOGIN.matcher(name).matches() && !variable.isNull()) {
        environment.put(name, budget.copy(variable, 0));
        if (name.endsWith("_FILE")) {
          files.add(variable.text());
        }
      }
    }
    for (String list : List.of("secrets", "configs", "volumes")) {
      Function<Node, String> target = Items.identity(list, Dialect.COMPOSE).orElseThrow();
      List<Node> needed =
          Forms.items(server, list).stream()
              .filter(item ->
                  files.stream().anyMatch(file -> LocalData.isWithin(file, target.apply(item))))
              .map(item -> budget.copy(item, 0))
              .toList();
      if (!needed.isEmpty()) {
        job.put(list, Forms.list(job, needed));
      }
    }
  }

  /** MySQL has no default database, and the job needs one for its identity. */
  void requireName(Node job, Notes notes) {
    if (!kind.equals(POSTGRES)
        && Forms.names(job, "environment").stream().noneMatch(name -> name.contains("_DATABASE"))) {
      notes.error(
          key.node(),
          "needs the name of the main database: write {every: 1h, job: {environment: {MYSQL_DATABASE: NAME}}}");
    }
  }
}
