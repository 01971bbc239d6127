package dev.waggle.compose.project;

import dev.waggle.compose.tree.Node;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Input;
import java.util.Optional;

/** Files and variables from outside. What is required and absent is noted at the given place. */
public interface Inputs {
  /** What it means if a file cannot be read. */
  enum Need {
    REQUIRED,
    /** It may be absent, but neither unreadable nor too large. */
    OPTIONAL,
    /** Nothing. */
    PROBE
  }

  Optional<Payload> file(Node at, String path, int mostBytes, Need need);

  Optional<String> variable(String name);

  /** Bytes that may become a secret and nothing else. */
  Optional<Payload> secret(Input.Kind kind, String name);

  /** Probes the source of a bind, unless it links out of the project. */
  Optional<Payload> mounted(Node at, String path, int mostBytes);

  void missingVariable(Node at, String name, String advice);
}
