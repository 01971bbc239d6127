package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * An application server, operated with the lines of {@code docs/operation/app-servers.md}. It has
 * another application, {@code ROOT.war}, at its root.
 *
 * <p>Arquillian cannot do this: its adapters exclude each other on a class path, and start servers
 * only on the test's own machine.
 */
abstract class AppServer {
  /**
   * JVM options. C2 costs more than it saves here. Soft references are cleared early, because a
   * softly reachable class is not a leak.
   */
  static final String JVM = "-XX:TieredStopAtLevel=1 -XX:SoftRefLRUPolicyMSPerMB=1";

  final Machine machine;

  AppServer(Machine machine) {
    this.machine = machine;
  }

  /** Configures the unpacked distribution, as root. */
  abstract void install();

  /** Starts the server and waits until it accepts management commands. */
  abstract void start();

  /** Stops the server and waits until its process has ended. */
  abstract void stop();

  /** Sets Waggle's settings for the next deployment. */
  abstract void set(Map<String, String> settings);

  /** Submits the EAR for deployment, without checking the result. */
  abstract void submit();

  /** Redeploys the same EAR and waits until the previous node has stopped. */
  abstract void replace();

  /** Undeploys the EAR. */
  abstract void remove();

  abstract int httpPort();

  abstract long pid();

  /** Returns the path of the server log, relative to the machine's home. */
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

  /** Saves a heap dump next to the logs. */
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
