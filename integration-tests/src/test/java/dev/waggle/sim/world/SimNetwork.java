package dev.waggle.sim.world;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The simulated network: partitions, delays and lost messages between named hosts. */
public final class SimNetwork {
  /** How long a reply is waited for. */
  public static final long TIME_OUT = 6_000;

  private static final long LATE = 3_000;

  private final EventQueue queue;
  private final Dice dice;
  private final Faults faults;
  private final Set<String> mute = new TreeSet<>();
  private final Set<String> deaf = new TreeSet<>();
  private final Set<String> cut = new TreeSet<>();

  SimNetwork(EventQueue queue, Dice dice, Faults faults) {
    this.queue = queue;
    this.dice = dice;
    this.faults = faults;
  }

  /** Nothing that the host sends arrives. */
  public void mute(String host) {
    mute.add(host);
  }

  /** Nothing arrives at the host. */
  public void deafen(String host) {
    deaf.add(host);
  }

  /** The two do not reach each other; all others reach both. */
  public void cut(SimHost one, SimHost other) {
    cut.add(one + ">" + other);
    cut.add(other + ">" + one);
  }

  public void restore(String host) {
    mute.remove(host);
    deaf.remove(host);
    cut.removeIf(pair -> List.of(pair.split(">")).contains(host));
  }

  /** Returns whether messages pass in both directions. */
  public boolean connects(SimHost from, SimHost to) {
    return reaches(from, to) && reaches(to, from);
  }

  /** Whether what {@code from} sends arrives at {@code to}. */
  private boolean reaches(SimHost from, SimHost to) {
    return from.isUp() && to.isUp() && isWired(from, to);
  }

  /** Returns whether no partition affects the host, in either direction. */
  boolean isWired(SimHost host) {
    return !mute.contains(host.name())
        && !deaf.contains(host.name())
        && cut.stream().noneMatch(pair -> pair.startsWith(host + ">"));
  }

  private boolean isWired(SimHost from, SimHost to) {
    return from == to
        || !mute.contains(from.name())
            && !deaf.contains(to.name())
            && !cut.contains(from + ">" + to);
  }

  /** Returns whether a probe succeeds. The kernel answers even if the process is down. */
  public boolean answersProbe(SimHost judge, SimHost host) {
    return judge.listens() && host.isPowered() && isWired(judge, host) && isWired(host, judge);
  }

  public long delay() {
    return dice.between(1, 12);
  }

  /**
   * A request and its reply. {@code arrive} runs at the receiver, perhaps twice, and gets a reply
   * callback; {@code failed} runs at the sender if no reply came in time.
   */
  public void request(SimHost from, SimHost to, Arrival arrive, Runnable failed) {
    Exchange exchange = new Exchange(from);
    boolean lost = from != to && faults.strikes(Fault.REQUEST_LOST);
    if (lost) {
      from.messageLost();
    }
    if (lost || !reaches(from, to)) {
      queue.after(dice.between(5, 400), () -> exchange.end(failed));
      return;
    }
    queue.after(TIME_OUT, () -> exchange.end(failed));
    int copies = from != to && faults.strikes(Fault.REQUEST_TWICE) ? 2 : 1;
    for (int i = 0; i < copies; i++) {
      long late = i * dice.between(1, LATE);
      queue.after(
          late + delay(), () -> to.process(() -> arrive.at(answer -> reply(to, exchange, answer))));
    }
  }

  private void reply(SimHost to, Exchange exchange, Runnable answer) {
    boolean lost = to != exchange.from && faults.strikes(Fault.REPLY_LOST);
    if (lost) {
      exchange.from.messageLost();
    } else if (reaches(to, exchange.from)) {
      queue.after(delay(), () -> exchange.end(answer));
    }
  }

  /** The receiver's handler. It replies with an action to run at the sender. */
  public interface Arrival {
    void at(Consumer<Runnable> reply);
  }

  /** A pending request. It completes once, and only if the sending process still runs. */
  private static final class Exchange {
    private final SimHost from;
    private final long incarnation;
    private boolean over;

    Exchange(SimHost from) {
      this.from = from;
      this.incarnation = from.incarnation();
    }

    public void end(Runnable how) {
      from.process(() -> {
        if (!over && from.incarnation() == incarnation) {
          over = true;
          how.run();
        }
      });
    }
  }
}
