package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.MoveStep.Kind;
import dev.waggle.protocol.data.MoveStep.Result;
import dev.waggle.protocol.data.MoveStep.Source;
import dev.waggle.protocol.exec.ExecFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Relays archives from one agent to another, on the caller's thread. It reads from the source only
 * while the target keeps up, so it holds about a megabyte.
 *
 * @param tick the time between keep-alives, and between reports of progress
 */
record RelayedTransport(MoveCall.Dialer dialer, Duration tick)
    implements DataTransport, DataCleaner {
  private static final int MAX_STALLED_TICKS = 600;
  private static final int MAX_MEASURE_TICKS = 3_600;
  private static final int SLOW_DISK_BYTES_PER_TICK = 1 << 20;

  /** For all marks together: the client hears nothing meanwhile, and waits two minutes. */
  private static final int MAX_MARK_TICKS = 45;

  @Override
  public Estimate measure(Node from, Node to, List<LocalData> items, Progress progress) {
    try (Relay relay = new Relay(from, to, progress)) {
      return relay.measure(items);
    }
  }

  @Override
  public StagedCopy copy(Node from, Node to, List<LocalData> items, Progress progress) {
    Relay relay = new Relay(from, to, progress);
    try {
      relay.copy(items);
      return relay;
    } catch (RuntimeException | Error e) {
      relay.close();
      throw e;
    }
  }

  @Override
  public void markOld(Node from, Node to, List<LocalData> items) {
    AtomicInteger ticks = new AtomicInteger();
    Progress limit =
        (_, _) -> {
          if (ticks.incrementAndGet() > MAX_MARK_TICKS) {
            throw RejectedException.unavailable("marking takes too long");
          }
        };
    try (Relay relay = new Relay(from, to, limit)) {
      relay.dial();
      for (LocalData item : items) {
        relay.run(Kind.MARK, item);
      }
    }
  }

  @Override
  public void check(Node node, LocalData data) {
    onNode(node, relay -> relay.run(Kind.CHECK_REMOVAL, data));
  }

  @Override
  public void remove(Node node, LocalData data, Runnable lastCheck) {
    onNode(
        node,
        relay -> {
          relay.run(Kind.CHECK_REMOVAL, data);
          lastCheck.run();
          relay.run(Kind.REMOVE, data);
        });
  }

  @Override
  public void unmark(Node node, LocalData data) {
    onNode(node, relay -> relay.run(Kind.UNMARK, data));
  }

  /** The node is both ends of the relay, which then watches its silence and its progress. */
  private void onNode(Node node, Consumer<Relay> steps) {
    try (Relay relay = new Relay(node, node, (_, _) -> {})) {
      relay.dial();
      steps.accept(relay);
    }
  }

  private final class Relay implements StagedCopy {
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
    private final Map<LocalData, Optional<Source>> copied = new LinkedHashMap<>();
    private final MoveCall source;
    private final MoveCall target;
    private Progress progress;
    private Phase phase = Phase.MEASURE;
    private long bytes;
    private long stalledTicks;
    private long tickedNanos = System.nanoTime();

    Relay(Node from, Node to, Progress progress) {
      this.source = new MoveCall(from, this::forward);
      this.target = new MoveCall(to, _ -> {});
      this.progress = progress;
    }

    Estimate measure(List<LocalData> items) {
      dial();
      long total = 0;
      List<String> occupied = new ArrayList<>();
      List<String> missing = new ArrayList<>();
      Map<String, String> realPaths = new HashMap<>();
      for (LocalData item : items) {
        source.begin(Kind.MEASURE, item, Optional.empty());
        Optional<Source> found = resultOf(source).source();
        if (found.isEmpty()) {
          missing.add(item.source());
        }
        String realPath = found.map(Source::realPath).orElse("");
        if (item.path().filter(path -> isCovered(path, realPath, realPaths)).isPresent()) {
          continue;
        }
        item.path().ifPresent(path -> realPaths.put(path, realPath));
        total += found.map(Source::bytes).orElse(0L);
        target.begin(Kind.CHECK, item, found);
        resultOf(target).setAside().ifPresent(_ -> occupied.add(item.source()));
      }
      return new Estimate(total, occupied, missing);
    }

    /** Whether the copy of an earlier path has this one. A missing path has no real path. */
    private boolean isCovered(String path, String realPath, Map<String, String> earlier) {
      Optional<String> outer =
          earlier.keySet().stream().filter(other -> LocalData.overlap(other, path)).findAny();
      if (outer.isPresent()
          && !realPath.isEmpty()
          && !LocalData.isWithin(realPath, Objects.requireNonNull(earlier.get(outer.get())))) {
        throw source.failure(
            "a link leads out of %s, so a copy would lack it: let the service bind %s"
                .formatted(outer.get(), realPath));
      }
      return outer.isPresent();
    }

    void copy(List<LocalData> items) {
      enter(Phase.COPY);
      dial();
      for (LocalData item : items) {
        target.begin(Kind.RECEIVE, item, Optional.empty());
        source.begin(Kind.SEND, item, Optional.empty());
        copied.put(item, resultOf(source).source());
        target.send(ExecFrame.END.encodeEmpty());
        resultOf(target);
      }
      enter(Phase.COMPARE);
      items.forEach(this::compare);
      source.close();
    }

    private void forward(byte[] frame) {
      bytes += frame.length - ExecFrame.HEADER_BYTES;
      stalledTicks = 0;
      target.send(frame);
    }

    private void compare(LocalData item) {
      source.begin(Kind.DIGEST, item, Optional.empty());
      target.begin(Kind.DIGEST, item, Optional.empty());
      Optional<String> expected = resultOf(source).digest();
      if (expected.isEmpty() || !expected.equals(resultOf(target).digest())) {
        throw source.failure(
            "it differs from its copy: stop what writes it, and check that the target's file system keeps owners, modes, links and times");
      }
    }

    @Override
    public List<String> install(Progress progress) {
      this.progress = progress;
      enter(Phase.INSTALL);
      List<String> setAside = new ArrayList<>();
      copied.forEach((item, described) -> {
        target.begin(Kind.INSTALL, item, described);
        resultOf(target).setAside().map(Printable::line).ifPresent(setAside::add);
      });
      return setAside;
    }

    private void enter(Phase next) {
      phase = next;
      progress.report(phase, bytes);
    }

    private void dial() {
      await(() -> {
        boolean hasSource = source.dial(dialer, events::add);
        return target.dial(dialer, events::add) && hasSource;
      });
    }

    private void run(Kind kind, LocalData item) {
      source.begin(kind, item, Optional.empty());
      resultOf(source);
    }

    private Result resultOf(MoveCall call) {
      stalledTicks = 0;
      await(() -> call.result().isPresent());
      return call.result().orElseThrow();
    }

    /** A node with a hung disk still sends keep-alives. Only a copy shows its progress. */
    private void requireProgress() {
      long limit =
          switch (phase) {
            case MEASURE -> MAX_MEASURE_TICKS;
            case COPY -> MAX_STALLED_TICKS;
            case COMPARE, INSTALL -> MAX_STALLED_TICKS + bytes / SLOW_DISK_BYTES_PER_TICK;
          };
      if (++stalledTicks > limit) {
        throw (source.result().isPresent() || target.isBacklogged() ? target : source)
            .failure(
                "no progress for "
                    + Words.roughly(tick.multipliedBy(stalledTicks))
                    + ": check the node's disk");
      }
    }

    private void await(BooleanSupplier isDone) {
      while (!isDone.getAsBoolean()) {
        boolean isPaused = target.isBacklogged();
        if (System.nanoTime() - tickedNanos >= tick.toNanos()) {
          tickedNanos = System.nanoTime();
          source.tick(!isPaused && phase != Phase.INSTALL);
          target.tick(true);
          requireProgress();
          progress.report(phase, bytes);
        }
        if (events.isEmpty()) {
          target.read();
          if (!isPaused) {
            source.read();
          }
        }
        try {
          Optional.ofNullable(events.poll(isPaused ? 1 : 10, TimeUnit.MILLISECONDS))
              .ifPresent(Runnable::run);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw RejectedException.unavailable("the move was interrupted");
        }
      }
    }

    @Override
    public void close() {
      source.close();
      target.close();
    }
  }
}
