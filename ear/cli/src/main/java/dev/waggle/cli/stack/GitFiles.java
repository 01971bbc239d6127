package dev.waggle.cli.stack;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Asks Git which files are the project's own. */
final class GitFiles {
  private GitFiles() {}

  /** Returns the tracked files at the path, and their parents. None without Git or a repository. */
  static Set<String> tracked(Path directory, String path) {
    Set<String> names = new HashSet<>();
    // A repository's fsmonitor is a program, which a deploy must not run.
    var git =
        new ProcessBuilder(
                "git",
                "--literal-pathspecs",
                "-c",
                "core.fsmonitor=",
                "ls-files",
                "-z",
                "--recurse-submodules",
                "--",
                path)
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    // In a hook these would make Git take the directory for the top of the repository.
    git.environment().keySet().removeAll(Set.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
    try (InputStream out = git.start().getInputStream()) {
      for (String file : new String(out.readAllBytes(), StandardCharsets.UTF_8).split("\0", -1)) {
        for (int end = file.length(); end > 0; end = file.lastIndexOf('/', end - 1)) {
          names.add(file.substring(0, end));
        }
      }
    } catch (IOException noGit) {
      names.clear();
    }
    return names;
  }
}
