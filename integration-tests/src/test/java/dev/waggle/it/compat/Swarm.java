package dev.waggle.it.compat;

import java.io.IOException;
import java.nio.file.Path;

/** Machines with swarm mode on each, in no swarm at first. They are numbered from 1. */
public interface Swarm {
  Hosts hosts();

  /** The socket that the docker command is pointed at. */
  Path socket(int host);

  /** Starts that many machines and returns once each answers. */
  void start(int machines);

  default void powerOff(int host) {
    hosts().powerOff(host);
  }

  /** Returns once the machine answers again. */
  void powerOn(int host);

  /** Copies the logs of these machines there. */
  default void keepLogs(int machines, Path to) throws IOException {
    for (int host = 1; host <= machines; host++) {
      hosts().keepLogs(host, "", to);
    }
  }

  /** Whether {@code service ls} counts the tasks of a machine that is Down. */
  default boolean countsLostTasks() {
    return false;
  }

  /**
   * Returns whether tasks keep running on a machine that stayed on. Docker reschedules them if the
   * machine's heartbeat is late after a period without a leader.
   */
  default boolean keepsSurvivingTasks() {
    return true;
  }

  /** Stops the machines. Call it also after a failed start. */
  void stop();

  /** Docker's own swarm mode, where the engine is the node. */
  record OfDocker(Hosts hosts) implements Swarm {
    @Override
    public Path socket(int host) {
      return hosts.engineSocket(host);
    }

    @Override
    public void start(int machines) {
      hosts.up(machines);
    }

    @Override
    public void powerOn(int host) {
      hosts.powerOn(host);
    }

    @Override
    public boolean countsLostTasks() {
      return true;
    }

    @Override
    public boolean keepsSurvivingTasks() {
      return false;
    }

    @Override
    public void stop() {
      hosts.down();
    }
  }
}
