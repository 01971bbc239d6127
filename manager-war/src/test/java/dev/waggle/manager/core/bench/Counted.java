package dev.waggle.manager.core.bench;

import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.BenchmarkParams;

/** Counts operations per CPU second, which unlike wall time is stable on a busy machine. */
@State(Scope.Thread)
@AuxCounters(AuxCounters.Type.EVENTS)
public class Counted {
  private long done;
  private long began;
  private long took;
  private int iterations;

  /** Returns this iteration's share of the mean, because JMH's summary adds the iterations up. */
  public long perSecond() {
    return took == 0 ? 0 : done * 1_000_000 / took / iterations;
  }

  void add(long more) {
    done += more;
  }

  @Setup(Level.Iteration)
  public void begin(BenchmarkParams run) {
    iterations = run.getMeasurement().getCount() * Math.max(1, run.getForks());
    done = 0;
    began = ProcessorTime.micros();
  }

  @TearDown(Level.Iteration)
  public void end() {
    took = ProcessorTime.micros() - began;
  }
}
