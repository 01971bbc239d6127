package dev.waggle.compose.project;

import dev.waggle.compose.tree.Node;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.values.FileRole;
import java.util.Optional;

/** Supplies files and variables. A missing required input is reported at the given node. */
public interface Inputs {
  /** How to treat a file that cannot be read. */
  enum Need {
    REQUIRED,
    /** The file may be absent, but neither unreadable nor too large. */
    OPTIONAL,
    /** No failure is reported. */
    PROBE
  }

  Optional<Payload> file(Node at, String path, int maxBytes, Need need, FileRole role);

  Optional<String> variable(String name);

  String environment();

  boolean isRequired(String variable);

  /** Reads a bind mount's source file, unless it links out of the project. Reports no error. */
  Optional<Payload> bindSource(Node at, String path, int maxBytes);

  void missingVariable(Node at, String name, String advice);
}
