package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The emulated Debian of {@code tools/vm} with Waggle's package, on the network of some hosts. The
 * property {@code waggle.vm.dir} names a directory that keeps its tree for the next run.
 */
final class Guest implements AutoCloseable {
  /** The last byte of the VM's address. */
  static final int HOST = 100;

  static final Path ROOT = Path.of(System.getProperty("waggle.root")).normalize();

  /** A generous timeout that only turns a hang into a failure. */
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private final String kept = System.getProperty("waggle.vm.dir", "");
  private final Path directory;
  private final Map<String, String> environment;

  Guest(Hosts hosts) throws IOException {
    directory = kept.isEmpty() ? Files.createTempDirectory("waggle-vm") : Path.of(kept);
    environment = new HashMap<>(hosts.environment());
    environment.put("VM_DIR", directory.toString());
    environment.put("VM_SLOW", System.getenv().getOrDefault("VM_SLOW", "2"));
  }

  /** Boots from a fresh disk with this package installed. */
  void boot(String deb) {
    tool("poweroff").required(); // cleans up after a killed run
    if (!Files.exists(directory.resolve("key"))) {
      tool("build").required();
    }
    tool("disk", deb).required();
    tool("boot").required();
  }

  /** Runs a script as root, asserts success and returns its output. */
  String run(String script) {
    Command.Answer answer = attempt(script);
    assertThat(answer.exitCode()).as("%s%n%s%s", script, answer.output(), answer.errors()).isZero();
    return answer.output().strip();
  }

  Command.Answer attempt(String script) {
    return tool("run", "set -eo pipefail\n" + script);
  }

  /** Copies an image from another engine. */
  void load(Path engine, String image) {
    String line = "docker -H \"unix://$1\" save \"$2\" | \"$0\" run docker load";
    new Command(List.of("sh", "-c", line, script(), engine.toString(), image), environment)
        .run(TIMEOUT)
        .required();
  }

  /** Counts the reboots in the console log, which is readable while ssh is down. */
  long reboots() throws IOException {
    return Files.readAllLines(directory.resolve("console.log"), StandardCharsets.ISO_8859_1)
        .stream()
        .filter(line -> line.contains("reboot: Restarting system"))
        .count();
  }

  void awaitBoot() {
    tool("wait").required();
    // ssh answers minutes before an emulated node has started. A degraded system will do.
    attempt("systemctl is-system-running --wait");
  }

  void keepEvidence(Path to) throws IOException {
    Files.createDirectories(to);
    Files.writeString(to.resolve("journal"), attempt("journalctl -o short-precise").output());
    Files.writeString(to.resolve("rules"), attempt("iptables-save; nft list ruleset").output());
    Files.writeString(
        to.resolve("server.log"), attempt("cat /var/lib/waggle/log/server.*").output());
    Command.of("cp", directory + "/console.log", to.toString()).run();
  }

  private Command.Answer tool(String... arguments) {
    return new Command(
            Stream.concat(Stream.of(script()), Stream.of(arguments)).toList(), environment)
        .run(TIMEOUT);
  }

  private static String script() {
    return ROOT.resolve("integration-tests/tools/vm").toString();
  }

  @Override
  public void close() {
    tool(kept.isEmpty() ? "remove" : "poweroff").required();
  }
}
