package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.adapter.engine.ProcessEngine;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.Site;
import dev.waggle.json.EngineJson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** A {@link MeshPlane} in a JVM of its own, which runs in the network namespace of a machine. */
final class MeshHost implements AutoCloseable {
  private final Process process;
  private final BufferedReader answers;
  private final String key;

  /** One line to the other JVM. */
  record Asked(Site site, boolean repair) {}

  MeshHost(String namespace, Path directory) throws IOException {
    process =
        new ProcessBuilder(
                "nsenter",
                "--net=/run/netns/" + namespace,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                MeshHost.class.getName(),
                Files.createDirectories(directory).toString())
            .redirectErrorStream(true)
            .start();
    answers = process.inputReader(StandardCharsets.UTF_8);
    key = answer().strip();
  }

  String tunnelKey() {
    return key;
  }

  /** What it has to complain of, in its log too; empty if all is well. */
  String apply(Site site, boolean repair) {
    try {
      process.getOutputStream().write(EngineJson.log().toJsonBytes(new Asked(site, repair)));
      process.getOutputStream().write('\n');
      process.getOutputStream().flush();
      return answer();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  private String answer() {
    return answers
        .lines()
        .takeWhile(line -> !line.equals("."))
        .filter(line -> !line.startsWith("Picked up "))
        .collect(Collectors.joining("\n"));
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path directory = Path.of(arguments[0]);
    MeshPlane plane =
        new MeshPlane(new ProcessEngine(directory, "boot").bridges(), directory.resolve("key"));
    System.out.println(plane.lack().or(plane::tunnelKey).orElseThrow() + "\n.");
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Asked asked = EngineJson.log().fromJson(line.getBytes(StandardCharsets.UTF_8), Asked.class);
      DataPlane.Result result = plane.apply(asked.site(), asked.repair());
      for (int tries = 0; !result.unready().isEmpty() && tries < 300; tries++) {
        Thread.sleep(100);
        result = plane.apply(asked.site(), false);
      }
      result.unready().values().forEach(System.out::println);
      result.troubles().forEach(System.out::println);
      System.out.println(".");
    }
  }
}
