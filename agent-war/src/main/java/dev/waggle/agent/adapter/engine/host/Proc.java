package dev.waggle.agent.adapter.engine.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads per-process information from {@code /proc}. */
public interface Proc {
  Path ROOT = Path.of("/proc");

  Proc HOST =
      new Proc() {
        @Override
        public Optional<String> read(long pid, String file) {
          try {
            Path path = ROOT.resolve(Long.toString(pid)).resolve(file);
            return Optional.of(Files.readString(path, StandardCharsets.ISO_8859_1));
          } catch (IOException _) {
            return Optional.empty();
          }
        }

        @Override
        public List<String> threads(long pid) {
          try (Stream<Path> all = Files.list(ROOT.resolve(Long.toString(pid)).resolve("task"))) {
            return all.map(thread -> thread.getFileName().toString()).toList();
          } catch (IOException _) {
            return List.of();
          }
        }
      };

  /** Reads a file below {@code /proc/PID}. Returns empty if it is missing or unreadable. */
  Optional<String> read(long pid, String file);

  List<String> threads(long pid);

  default Optional<ProcStat> stat(long pid) {
    return read(pid, "stat").flatMap(ProcStat::parse);
  }

  /** Whether {@link #children} works. A kernel can be built without that file. */
  default boolean listsChildren(long pid) {
    return read(pid, "task/" + pid + "/children").isPresent();
  }

  /** Returns the children of all threads: the kernel lists them per thread. */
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
