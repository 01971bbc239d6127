package dev.waggle.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class HostsTest {
  @TempDir Path temp;

  /** Acts as a concurrent test run, in a second JVM. */
  public static void main(String[] arguments) {
    Hosts hosts = hosts(Path.of(arguments[0]));
    try {
      hosts.up(2);
    } finally {
      hosts.down();
    }
  }

  private static Hosts hosts(Path temp) {
    return Hosts.bare(temp.resolve("tool"), "one", "10.0.0", temp.resolve("one"));
  }

  @Test
  void another_run_leaves_the_hosts_alone_until_they_are_down() throws IOException {
    Path calls = temp.resolve("calls");
    Path tool = Files.writeString(temp.resolve("tool"), "#!/bin/sh\necho \"$*\" >>" + calls);
    assertThat(tool.toFile().setExecutable(true)).isTrue();
    hosts(temp).up(1);

    assertThat(otherRun().errors()).contains("another test run uses the hosts one");
    assertThat(calls).hasContent("down\nup 1 --bare");

    hosts(temp).down();
    otherRun().required();
    assertThat(calls).content().contains("up 2 --bare");
  }

  private Command.Answer otherRun() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return new Command(
            List.of(java, HostsTest.class.getName(), temp.toString()),
            Map.of("CLASSPATH", System.getProperty("java.class.path")))
        .run();
  }
}
