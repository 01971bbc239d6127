package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.NetworkFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ResolverUpgradesTest {
  @Test
  void a_successor_without_a_watch_holds_up_no_other(@TempDir Path directory) throws IOException {
    Path program = Files.copy(Path.of("/bin/sh"), directory.resolve("sh"));
    Process process = new ProcessBuilder(program.toString()).start();
    try {
      Function<String, Resolver> start =
          name ->
              new Resolver(new ResolverFiles(directory, name), process.toHandle(), 1, directory);
      ResolverUpgrades upgrades = new ResolverUpgrades(new HashMap<>());
      Resolver shared = upgrades.resolver("shared", start);
      Resolver view = upgrades.resolver("view", start);
      Files.copy(Path.of("/bin/sh"), program, StandardCopyOption.REPLACE_EXISTING);
      upgrades.findOutdated();

      assertThat(
              upgrades.resolver(
                  "shared",
                  _ -> {
                    throw new NetworkFailure(Resolvers.NO_WATCH);
                  }))
          .isSameAs(shared);
      assertThat(upgrades.resolver("view", start)).isNotSameAs(view);
      assertThat(upgrades.trouble().orElseThrow()).endsWith(Resolvers.NO_WATCH);
    } finally {
      process.destroy();
    }
  }
}
