package dev.waggle.cli.doctor;

import static dev.waggle.cli.doctor.Finding.fail;
import static dev.waggle.cli.doctor.Finding.ok;
import static dev.waggle.cli.doctor.Finding.warn;
import static dev.waggle.model.meta.ShellWord.argument;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks Java, the engine and the {@code docker} command. */
final class Software {
  private static final Duration LIMIT = Duration.ofSeconds(15);
  private static final int OLDEST_ENGINE = 20;
  private static final String ENGINE = "engine";

  private record Info(String serverVersion, Optional<Swarm> swarm) {}

  private record Swarm(String localNodeState) {}

  private Software() {}

  /** Checks the architecture. {@code bin/waggle} has already rejected an old Java. */
  static Finding java(int version, String arch) {
    if (!Set.of("amd64", "aarch64").contains(arch)) {
      return fail("java", "a node needs a Java for x86_64 or aarch64, not " + arch, "uname -m");
    }
    return ok("java", "Java " + version);
  }

  static List<Finding> engine(Machine machine, NodeOptions node) {
    List<Finding> findings = new ArrayList<>();
    findings.add(
        node.usesEngine()
            ? engine(machine, node.engine())
            : ok(ENGINE, "not needed with --runtime process"));
    if (machine.program("docker").isEmpty()) {
      findings.add(
          warn(
              "programs",
              "the docker command is not installed",
              machine.installCommand(List.of("docker"))));
    }
    return findings;
  }

  private static Finding engine(Machine machine, String url) {
    Path socket = Path.of(url.substring("unix://".length()));
    String start = "systemctl enable --now docker";
    if (!Files.exists(socket)) {
      String text = "no Docker Engine at " + url + " (others: --engine, --runtime process)";
      return machine.program("dockerd").isPresent()
          ? fail(ENGINE, text, start)
          : fail(ENGINE, text, machine.installCommand(List.of("dockerd")), start);
    }
    if (!Files.isWritable(socket)) {
      String user = System.getProperty("user.name");
      return fail(
          ENGINE,
          "the user " + user + " may not use " + url,
          "sudo usermod -aG docker " + argument(user) + "   # then log in again");
    }
    String why;
    try {
      HttpAnswer answer = new LocalHttp(socket).get("/info", LIMIT);
      if (answer.isSuccess()) {
        return evaluate(machine, EngineJson.api().fromJson(answer.body(), Info.class), url);
      }
      why = "status " + answer.status();
    } catch (IOException | MalformedJsonException e) {
      why = String.valueOf(e.getMessage());
    }
    return fail(
        ENGINE, "the engine at " + url + " does not answer: " + why, "systemctl restart docker");
  }

  private static Finding evaluate(Machine machine, Info info, String url) {
    String engine = "Docker Engine " + info.serverVersion();
    String major = info.serverVersion().replaceFirst("\\D.*", "");
    if (major.matches("\\d{1,4}") && Integer.parseInt(major) < OLDEST_ENGINE) {
      return fail(
          ENGINE, engine + " is older than 20.10", machine.installCommand(List.of("dockerd")));
    }
    if (info.swarm().filter(own -> !own.localNodeState().matches("|inactive")).isPresent()) {
      return warn(
          ENGINE,
          engine
              + " is in Docker's own swarm, which uses the ports 2377 and 4789. Leave that swarm"
              + " once its services have moved",
          "docker -H " + argument(url) + " swarm leave");
    }
    return ok(ENGINE, engine + " at " + url);
  }
}
