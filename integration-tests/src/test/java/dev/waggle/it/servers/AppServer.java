package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * An application server, operated with the lines of {@code docs/app-servers.md}. It has another
 * application, {@code ROOT.war}, at its root.
 *
 * <p>Arquillian cannot do this: its adapters exclude each other on a class path, and start servers
 * only on the test's own machine.
 */
abstract class AppServer {
  /**
   * The second compiler costs more than it saves here. Softly held classes give way when memory is
   * short, so they are no leak.
   */
  static final String JVM = "-XX:TieredStopAtLevel=1 -XX:SoftRefLRUPolicyMSPerMB=1";

  final Machine machine;

  AppServer(Machine machine) {
    this.machine = machine;
  }

  /** Configures the unpacked distribution, as root. */
  abstract void install();

  /** Returns when it can be managed. */
  abstract void start();

  /** Returns when its process has ended. */
  abstract void stop();

  /** These settings hold from the next deployment on. */
  abstract void set(Map<String, String> settings);

  /** Hands the EAR to the server, whatever becomes of it. */
  abstract void submit();

  /** Replaces the EAR by itself; returns when the former node has stopped. */
  abstract void replace();

  /** Takes the EAR away. */
  abstract void remove();

  abstract int httpPort();

  abstract long pid();

  /** Relative to the machine's home. */
  abstract String logFile();

  /** The settings of a node beside this machine's engine. */
  Map<String, String> usualSettings() {
    Map<String, String> settings = new TreeMap<>();
    settings.put("waggle.data.dir", machine.data().toString());
    if (machine.hosts().haveEngines()) {
      settings.put("waggle.engine", "unix://" + machine.hosts().engineSocket(machine.number()));
    }
    return settings;
  }

  void deploy() {
    submit();
    awaitNode();
  }

  void redeploy() {
    replace();
    awaitNode();
  }

  void undeploy() {
    remove();
    eventually("the node has removed its socket").until(() -> !Files.exists(machine.socket()));
  }

  void restart() {
    stop();
    start();
    awaitNode();
  }

  void awaitNode() {
    eventually("the node answers").until(machine::nodeAnswers);
  }

  /** A GET at the server's own port. */
  String get(String path) {
    return machine.get("http://127.0.0.1:" + httpPort() + path);
  }

  /** The server's own health endpoint. */
  String health() {
    return get("/health");
  }

  String log() {
    return machine.run("cat " + logFile());
  }

  /** Runs the action, and waits until the log has one more line with a match of this pattern. */
  void untilLogged(String text, Runnable action) {
    long before = logged(text);
    action.run();
    eventually(text + " in " + logFile()).until(() -> logged(text) > before);
  }

  private long logged(String text) {
    return machine
        .tryAs(0, "cat " + logFile())
        .output()
        .lines()
        .filter(Pattern.compile(text).asPredicate())
        .count();
  }

  String jcmd(String command) {
    return machine.operate("jcmd " + pid() + " " + command);
  }

  /** Keeps the log where the test reports are. */
  void keepLog(String name) {
    keep(logFile(), name + ".log");
  }

  /** Keeps a heap dump there. */
  Path keepHeap() {
    jcmd("GC.heap_dump " + machine.home().resolve("heap"));
    return keep("heap", getClass().getSimpleName() + ".hprof");
  }

  private Path keep(String file, String name) {
    Path kept = Machine.ROOT.resolve("integration-tests/target/app-servers").resolve(name);
    machine.tryAs(0, "install -D %s %s".formatted(file, kept));
    return kept;
  }
}
