package dev.waggle.cli.doctor;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "doctor")
public final class DoctorCommand extends SwarmCommand {
  @Option(names = "--peer", paramLabel = "HOST[:PORT]")
  @Matches(
      regex = "(\\[[\\p{XDigit}:.]+]|\\p{Alnum}[\\w.-]*)(:\\d{1,5})?",
      expected = "HOST[:PORT]")
  List<String> peers = new ArrayList<>();

  @Override
  public int run(Invocation call) {
    for (String peer : peers) {
      int port = Endpoint.of(peer).port();
      Failure.require(port > 0 && port < 65_536, "--peer: " + port + " is not a port (1 to 65535)");
    }
    call.requireServer();
    // bin/waggle has checked the node's options, and passes them as settings.
    Map<String, String> settings = new HashMap<>(call.settings());
    settings.put("data", target.localDirectory(call).toAbsolutePath().toString());
    settings.put("peers", String.join(" ", peers));
    Report report = Doctor.examine(Machine.local(), settings);
    report.lines().forEach(call.terminal()::print);
    return report.hasFailures() ? 1 : 0;
  }
}
