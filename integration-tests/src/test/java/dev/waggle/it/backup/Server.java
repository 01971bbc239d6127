package dev.waggle.it.backup;

/**
 * What differs between the database servers. Each has the database {@code shop} and the account
 * {@code clerk}.
 */
enum Server {
  POSTGRES("postgres:18.7-alpine", "postgres", "POSTGRES_DB"),
  MYSQL("mysql:8.4", "mysql", "MYSQL_DATABASE"),
  MYSQL_8_0("mysql:8.0", "mysql", "MYSQL_DATABASE"),
  MARIADB("mariadb:11.8", "mysql", "MYSQL_DATABASE");

  static final String VARIABLES =
      "-e POSTGRES_PASSWORD=root-word -e POSTGRES_DB=shop -e MYSQL_ROOT_PASSWORD=root-word -e MYSQL_DATABASE=shop";
  static final String AS_CLERK =
      "-e POSTGRES_USER=clerk -e POSTGRES_PASSWORD=c -e MYSQL_ROOT_PASSWORD= -e MYSQL_USER=clerk -e MYSQL_PASSWORD=c";

  final String image;
  final String kind;
  final String databaseVariable;

  Server(String image, String kind, String databaseVariable) {
    this.image = image;
    this.kind = kind;
    this.databaseVariable = databaseVariable;
  }

  /**
   * Returns a command that runs the statements of its input. It logs in as a client of the network
   * does.
   */
  String client(String user, String password, String database) {
    String login = "docker exec -i -e PGPASSWORD=%s -e MYSQL_PWD=%1$s db ".formatted(password);
    return this == POSTGRES
        ? login + "psql -qAt -v ON_ERROR_STOP=1 -h db -U %s %s".formatted(user, database)
        : login + "%s -N -h db -u %s %s".formatted(image.split(":", 2)[0], user, database);
  }

  String root(String database) {
    return client(this == POSTGRES ? "postgres" : "root", "root-word", database);
  }

  String createUser(String name, String password) {
    return "create user %s %s '%s';"
        .formatted(name, this == POSTGRES ? "password" : "identified by", password);
  }

  String letReportsRead() {
    String grants = "grant select on orders to readers; grant readers to reports;";
    return switch (this) {
      case POSTGRES -> grants + "grant select on orders to clerk";
      case MARIADB -> grants + "grant all on shop.* to clerk; set default role readers for reports";
      default -> grants + "grant all on shop.* to clerk; set default role readers to reports";
    };
  }

  /** MySQL's own dump program fails on a name with a double quote. */
  String oddName() {
    return image.startsWith("mysql") ? "a b/%=c" : "a \"b\"/%=c";
  }

  /** Quotes a database's name. */
  String quote(String name) {
    return this == POSTGRES ? '"' + name.replace("\"", "\"\"") + '"' : '`' + name + '`';
  }
}
