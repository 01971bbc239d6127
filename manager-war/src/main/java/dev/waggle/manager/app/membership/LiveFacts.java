package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.core.membership.lifecycle.NodeFacts;
import dev.waggle.manager.core.membership.lifecycle.OpenLog;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeIdentity;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;

/** The {@link NodeFacts} of a real node. Thread-safe. */
final class LiveFacts implements NodeFacts {
  private static final int NONCE_BYTES = 16;

  private final DataDirectory dataDirectory;
  private final Supplier<Optional<OpenLog>> log;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();
  private final long startNanos = System.nanoTime();

  LiveFacts(DataDirectory dataDirectory, Supplier<Optional<OpenLog>> log, InstantSource clock) {
    this.dataDirectory = dataDirectory;
    this.log = log;
    this.clock = clock;
  }

  @Override
  public long nanos() {
    return System.nanoTime() - startNanos;
  }

  @Override
  public Instant wallClock() {
    return clock.instant();
  }

  @Override
  public double random() {
    return random.nextDouble();
  }

  @Override
  public Epoch freshEpoch(long count) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    return new Epoch(count, HexFormat.of().formatHex(nonce));
  }

  @Override
  public String directory() {
    return dataDirectory.directory().toString();
  }

  @Override
  public Optional<NodeIdentity> identity() {
    return dataDirectory.identity();
  }

  @Override
  public Optional<String> identityLost() {
    return dataDirectory.identityLoss();
  }

  @Override
  public Optional<PendingJoin> pendingJoin() {
    return dataDirectory.pendingJoin();
  }

  @Override
  public boolean isLocked() {
    return dataDirectory.isLocked();
  }

  @Override
  public Optional<OpenLog> log() {
    return log.get();
  }
}
