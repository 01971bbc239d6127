package dev.waggle.it.container;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The exit codes of command lines that need a node, or that change their host. */
class ReleasedCommandsIT {
  private final Hosts hosts = Swarms.bareHosts("cmds", "10.39.1");

  @AfterEach
  void down() {
    hosts.down();
  }

  @TestFactory
  Stream<DynamicTest> each_line_exits_as_with_0_6() throws IOException {
    Hosts.assumePossible();
    hosts.up(1);
    return RecordedCommands.replay(
        "commands-swarm.txt",
        hosts.directory(1),
        line -> new Command(hosts.on(1, line), hosts.environment()));
  }
}
