package dev.waggle.it.chaos;

/** The faults that a test can inject into a machine and heal. */
enum Fault {
  /** SIGKILL for the node's process. The machine and its tasks keep running. */
  KILL(false) {
    @Override
    void strike(FaultSwarm swarm, int host) {
      swarm.nodes().end(host, "KILL");
    }

    @Override
    void heal(FaultSwarm swarm, int host) {
      swarm.nodes().launch(host);
    }
  },

  /** SIGSTOP for the node's process. The machine and its tasks keep running. */
  FREEZE(false) {
    @Override
    void strike(FaultSwarm swarm, int host) {
      swarm.nodes().signal(host, "STOP");
    }

    @Override
    void heal(FaultSwarm swarm, int host) {
      swarm.nodes().signal(host, "CONT");
    }
  },

  /** All processes on the machine are killed, and it becomes unreachable. */
  POWER_OFF(true) {
    @Override
    void strike(FaultSwarm swarm, int host) {
      swarm.nodes().powerOff(host);
    }

    @Override
    void heal(FaultSwarm swarm, int host) {
      swarm.nodes().powerOn(host);
    }
  },

  /** The machine becomes unreachable. Its processes keep running. */
  UNPLUG(true) {
    @Override
    void strike(FaultSwarm swarm, int host) {
      swarm.hosts().unplug(host);
    }

    @Override
    void heal(FaultSwarm swarm, int host) {
      swarm.hosts().plug(host);
    }
  },

  /** The link to one other manager is dead; both reach the third. */
  CUT(false) {
    @Override
    void strike(FaultSwarm swarm, int host) {
      swarm.hosts().cut(host, next(swarm, host));
    }

    @Override
    void heal(FaultSwarm swarm, int host) {
      swarm.hosts().mend(host, next(swarm, host));
    }
  };

  private final boolean losesTasks;

  Fault(boolean losesTasks) {
    this.losesTasks = losesTasks;
  }

  abstract void strike(FaultSwarm swarm, int host);

  abstract void heal(FaultSwarm swarm, int host);

  /** Whether the swarm has to run the machine's tasks elsewhere. */
  boolean losesTasks() {
    return losesTasks;
  }

  /** Whether clients of the machine's own manager can be served meanwhile. */
  boolean leavesServed() {
    return this == CUT;
  }

  private static int next(FaultSwarm swarm, int host) {
    return host % swarm.managers().size() + 1;
  }
}
