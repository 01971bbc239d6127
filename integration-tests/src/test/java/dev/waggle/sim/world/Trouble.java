package dev.waggle.sim.world;

import java.time.Duration;

/** Injects faults into machines and counts them in {@link Faults}. */
public final class Trouble {
  private final Simulation world;

  Trouble(Simulation world) {
    this.world = world;
  }

  public void powerOff(SimHost host) {
    world.faults().happened(Fault.POWERED_OFF);
    host.powerOff();
  }

  /** Powers the machine off and, after this time, on again. */
  public void reboot(SimHost host, long millis) {
    world.faults().happened(Fault.REBOOTED);
    host.powerOff();
    world.pass(millis);
    host.powerOn();
  }

  /** Begins an orderly shutdown. The machine powers off when the node's process ends. */
  public void shutDown(SimHost host) {
    world.trace().line(host.name(), "shuts down");
    host.agent().ifPresentOrElse(agent -> agent.handOver(host::killProcess), host::killProcess);
    powerOffAfter(host, host.incarnation());
  }

  private void powerOffAfter(SimHost host, long incarnation) {
    if (host.incarnation() == incarnation && host.isUp()) {
      world.queue().after(50, () -> powerOffAfter(host, incarnation));
    } else {
      powerOff(host);
    }
  }

  public void pauseManagers(long millis) {
    world.faults().happened(Fault.MANAGERS_PAUSED);
    world.voters().forEach(voter -> voter.pause(millis));
  }

  public void setClock(SimHost host, double rate, Duration off) {
    world.faults().happened(Fault.CLOCK_WRONG);
    host.setClock(rate, off);
  }

  public void stopEngine(SimHost host, long millis) {
    world.faults().happened(Fault.ENGINE_STOPPED);
    host.engine().stopFor(millis);
  }

  public void hangEngine(SimHost host, long millis) {
    world.faults().happened(Fault.ENGINE_HANGS);
    host.engine().hangFor(millis);
  }

  public void restartEngine(SimHost host, long millis) {
    world.faults().happened(Fault.ENGINE_RESTARTED);
    host.engine().restart(millis);
  }

  public void restartProcess(SimHost host) {
    world.faults().happened(Fault.PROCESS_RESTARTED);
    host.restartProcess();
  }

  public void stopProcess(SimHost host, long away) {
    world.faults().happened(Fault.PROCESS_STOPPED);
    host.stopProcess(away);
  }

  /** Kills the process, and starts it after {@code away}. */
  public void startSlowly(SimHost host, long away, long takes) {
    world.faults().happened(Fault.SLOW_START);
    host.killProcess();
    long killed = host.incarnation();
    world
        .queue()
        .after(
            away,
            () -> {
              if (host.incarnation() == killed && host.isPowered()) {
                host.launch(takes);
              }
            });
  }

  public void pause(SimHost host, long millis) {
    world.faults().happened(Fault.PROCESS_PAUSED);
    host.pause(millis);
  }

  /** Drops all of the host's traffic in both directions. */
  public void cutOff(SimHost host) {
    world.faults().happened(Fault.HOST_CUT_OFF);
    world.trace().line(host.name(), "cable out");
    world.network().mute(host.name());
    world.network().deafen(host.name());
  }

  public void mute(SimHost host) {
    world.faults().happened(Fault.HOST_MUTE);
    world.trace().line(host.name(), "mute");
    world.network().mute(host.name());
  }

  public void deafen(SimHost host) {
    world.faults().happened(Fault.HOST_DEAF);
    world.trace().line(host.name(), "deaf");
    world.network().deafen(host.name());
  }

  public void plugIn(SimHost host) {
    if (!world.network().isWired(host)) {
      host.troubled();
    }
    world.trace().line(host.name(), "cable in");
    world.network().restore(host.name());
  }
}
