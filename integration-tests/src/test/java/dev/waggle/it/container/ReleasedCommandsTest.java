package dev.waggle.it.container;

import dev.waggle.it.compat.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Users' scripts rely on exit codes. {@link ReleasedCommandsIT} has the lines that need a node. */
@Tag("long")
class ReleasedCommandsTest {
  @TestFactory
  Stream<DynamicTest> each_line_exits_as_with_0_6(@TempDir Path dir) throws IOException {
    return RecordedCommands.replay("commands-alone.txt", dir, line -> new Command(line, Map.of()));
  }
}
