package dev.waggle.model.object.node;

import dev.waggle.model.meta.ApiNamed;

/** Whether a manager answers the others. */
public enum Reachability implements ApiNamed {
  UNKNOWN,
  UNREACHABLE,
  REACHABLE
}
