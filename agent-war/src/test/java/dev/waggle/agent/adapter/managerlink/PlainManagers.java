package dev.waggle.agent.adapter.managerlink;

import java.util.Optional;

/** Creates a client without TLS for a {@link TestManager}. */
public final class PlainManagers {
  private PlainManagers() {}

  public static HttpManagers dial() {
    return new HttpManagers(Optional.empty(), plain -> plain);
  }
}
