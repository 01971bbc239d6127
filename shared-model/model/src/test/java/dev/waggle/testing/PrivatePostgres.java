package dev.waggle.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Debian's PostgreSQL on the loopback, with data of its own and one user who needs a password. */
public final class PrivatePostgres implements AutoCloseable {
  public static final String USER = "keeper";
  public static final String PASSWORD = "squeamish";

  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
  private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

  private final Path programs;
  private final Path directory;
  private final int port = FreePorts.inARow(1);

  private PrivatePostgres(Path programs, Path directory) {
    this.programs = programs;
    this.directory = directory;
  }

  /**
   * Starts a server in an empty directory that other users can access; skips the test if PostgreSQL
   * is not installed.
   */
  public static PrivatePostgres start(Path directory) throws IOException {
    Optional<Path> programs = programs();
    assumeTrue(programs.isPresent(), "the package postgresql is not installed");
    Path password = Files.writeString(directory.resolve("password"), PASSWORD);
    if (ROOT) {
      var nobody =
          directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
      Files.setOwner(directory, nobody);
      Files.setOwner(password, nobody);
    }
    PrivatePostgres postgres = new PrivatePostgres(programs.get(), directory);
    postgres.run(
        "initdb",
        "--no-sync",
        "--no-locale",
        "--encoding=UTF8",
        "--auth=scram-sha-256",
        "--username=" + USER,
        "--pwfile=" + password);
    postgres.launch();
    return postgres;
  }

  private static Optional<Path> programs() throws IOException {
    if (!Files.isDirectory(VERSIONS)) {
      return Optional.empty();
    }
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.exists(bin.resolve("initdb")))
          .findFirst();
    }
  }

  public String url(String database) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/" + database;
  }

  /** The rows of a statement, with {@code |} between their columns. */
  public List<String> sql(String database, String statement) throws IOException {
    return run("psql", "-XAt", "-d", database, "-c", statement).lines().toList();
  }

  /** Restarts the server with or without TLS. The certificate is self-signed. */
  public void tls(boolean on) throws IOException {
    if (on) {
      run(
          "/usr/bin/openssl",
          "req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout data/server.key -out data/server.crt"
              .split(" ", -1));
    }
    sql("postgres", "alter system set ssl = " + on);
    close();
    launch();
  }

  /** Starts the server on its existing data. */
  public void launch() throws IOException {
    run("pg_ctl", "start", "-l", "log", "-o", "-F -h 127.0.0.1 -k ''");
  }

  /** Stops the server as a crash would. */
  @Override
  public void close() throws IOException {
    if (Files.exists(directory.resolve("data/postmaster.pid"))) {
      run("pg_ctl", "stop", "--mode=immediate");
    }
  }

  private String run(String program, String... arguments) throws IOException {
    // PostgreSQL refuses to run as root.
    List<String> command =
        new ArrayList<>(
            ROOT
                ? List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups")
                : List.of());
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder
        .environment()
        .putAll(
            Map.of(
                "PGDATA",
                directory.resolve("data").toString(),
                "PGHOST",
                "127.0.0.1",
                "PGPORT",
                Integer.toString(port),
                "PGUSER",
                USER,
                "PGPASSWORD",
                PASSWORD));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(program + ": " + output);
    }
    return output;
  }
}
