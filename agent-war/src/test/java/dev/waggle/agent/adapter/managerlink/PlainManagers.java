package dev.waggle.agent.adapter.managerlink;

/** Creates a client without TLS for a {@link TestManager}. */
public final class PlainManagers {
  private PlainManagers() {}

  public static ManagerClient dial() {
    return HttpManagers.plain();
  }
}
