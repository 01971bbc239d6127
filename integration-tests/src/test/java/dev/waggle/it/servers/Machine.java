package dev.waggle.it.servers;

import static org.awaitility.Awaitility.await;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionFactory;

/**
 * One of the {@link Hosts}, and the user who runs its application server. The servers keep their
 * default ports, which only the other machines can reach.
 *
 * @param user the uid, which is also the user's only gid
 */
record Machine(Hosts hosts, int number, int user) {
  static final Path ROOT = Path.of(System.getProperty("waggle.root")).toAbsolutePath();
  static final Path TOOL = ROOT.resolve("integration-tests/tools/hosts");
  private static final String JAVA_HOME = System.getProperty("java.home");

  /** A generous timeout that only turns a hang into a failure. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  static ConditionFactory eventually(String what) {
    return await(what).atMost(TIMEOUT).pollInterval(Duration.ofMillis(500));
  }

  /** Where the server, the EAR and the node's data are. */
  Path home() {
    return hosts.directory(number).resolve("s");
  }

  Path data() {
    return home().resolve("w");
  }

  Path socket() {
    return data().resolve("waggle.sock");
  }

  String address() {
    return hosts.address(number);
  }

  /** Runs a line of shell as root in {@link #home}; it must work. */
  String run(String line) {
    return tryAs(0, line).required().strip();
  }

  /** Runs a line of shell as the server's user; it must work. */
  String operate(String line) {
    return tryAs(user, line).required().strip();
  }

  Command.Answer tryAs(int id, String line) {
    List<String> words = new ArrayList<>();
    if (id != 0) {
      words.addAll(List.of("setpriv", "--reuid=" + id, "--regid=" + id, "--clear-groups"));
    }
    words.addAll(List.of("sh", "-c", "mkdir -p \"$HOME\" && cd && " + line));
    Map<String, String> environment = new HashMap<>(hosts.environment());
    environment.put("HOME", home().toString());
    environment.put("DOCKER_SERVICE_PREFER_OFFLINE_IMAGE", "1");
    environment.put("JAVA_HOME", JAVA_HOME);
    environment.put("PATH", JAVA_HOME + "/bin:" + System.getenv("PATH"));
    return new Command(hosts.on(number, words), environment).run(TIMEOUT);
  }

  void put(String name, Path file) {
    run("cp " + file + " " + name);
  }

  void write(String name, String text) {
    try {
      Files.writeString(home().resolve(name), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a docker command against this machine's node and asserts success. */
  String docker(String words) {
    return new Client(socket()).docker(words).required().strip();
  }

  /** Runs a docker command against this machine's engine and asserts success. */
  String engine(String words) {
    return new Client(hosts.engineSocket(number)).docker(words).required().strip();
  }

  boolean nodeAnswers() {
    return Files.exists(socket()) && new Client(socket()).docker("version").ok();
  }

  /** The status and the body that a GET on this machine gets; status 000 if nobody listens. */
  String get(String url) {
    return tryAs(0, "curl -s --noproxy '*' -m 60 -w '%{http_code}' '" + url + "'")
        .output()
        .replaceFirst("(?s)(.*?)\\s*(\\d{3})$", "$2 $1")
        .strip();
  }
}
