package dev.waggle.agent.adapter.engine.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a Linux kernel tells of single processes. */
public interface Proc {
  Path ROOT = Path.of("/proc");

  /** This machine's. */
  Proc HOST =
      new Proc() {
        @Override
        public Optional<String> read(long pid, String file) {
          try {
            Path path = ROOT.resolve(Long.toString(pid)).resolve(file);
            return Optional.of(Files.readString(path, StandardCharsets.ISO_8859_1));
          } catch (IOException e) {
            return Optional.empty();
          }
        }

        @Override
        public List<String> threads(long pid) {
          try (Stream<Path> all = Files.list(ROOT.resolve(Long.toString(pid)).resolve("task"))) {
            return all.map(thread -> thread.getFileName().toString()).toList();
          } catch (IOException e) {
            return List.of();
          }
        }
      };

  /**
   * A file below {@code /proc/PID}; empty if the process has ended, is not ours to look at, or the
   * kernel has no such file.
   */
  Optional<String> read(long pid, String file);

  List<String> threads(long pid);

  default Optional<ProcStat> stat(long pid) {
    return read(pid, "stat").flatMap(ProcStat::parse);
  }

  /** Whether {@link #children} says anything: a kernel can be built without. */
  default boolean tellsChildren(long pid) {
    return read(pid, "task/" + pid + "/children").isPresent();
  }

  /** Each thread has those that it has made. */
  default List<Long> children(long pid) {
    List<Long> children = new ArrayList<>();
    for (String thread : threads(pid)) {
      for (String child : read(pid, "task/" + thread + "/children").orElse("").strip().split(" ")) {
        if (!child.isEmpty()) {
          children.add(Long.valueOf(child));
        }
      }
    }
    return children;
  }
}
