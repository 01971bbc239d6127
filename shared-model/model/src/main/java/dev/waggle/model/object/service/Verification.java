package dev.waggle.model.object.service;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/**
 * What is known of a cron job's verifications.
 *
 * @param since when the job first had both the label and a success
 * @param countedTo the last verdict. A later scheduled time stays due until the next
 * @param failure of the last verification, until one succeeds
 */
@RecordBuilder
public record Verification(
    Instant since, Instant countedTo, Optional<Instant> lastSuccess, Optional<Failure> failure)
    implements VerificationBuilder.With {
  /** The argument that makes a job verify. */
  public static final String COMMAND = "verify";

  public record Failure(Instant at, String why) {}

  public static Verification from(Instant now) {
    return new Verification(now, now, Optional.empty(), Optional.empty());
  }

  public Verification succeeded(Instant now) {
    return new Verification(since, now, Optional.of(now), Optional.empty());
  }

  public Verification failed(Instant now, String why) {
    return new Verification(since, now, lastSuccess, Optional.of(new Failure(now, why)));
  }
}
