package dev.waggle.sim.world;

/** A timer in a host's process that fires once, at the earliest requested time. */
public final class SimAlarm {
  private final Simulation world;
  private final SimHost host;
  private final Runnable ring;
  private long at = Long.MAX_VALUE;

  public SimAlarm(Simulation world, SimHost host, Runnable ring) {
    this.world = world;
    this.host = host;
    this.ring = ring;
  }

  /** Fires after at most this time, and never synchronously. */
  public void within(long millis) {
    long wanted = world.now() + Math.max(1, millis);
    if (wanted < at) {
      at = wanted;
      host.later(wanted - world.now(), () -> ringIf(wanted));
    }
  }

  private void ringIf(long wanted) {
    if (at == wanted) {
      at = Long.MAX_VALUE;
      ring.run();
    }
  }
}
