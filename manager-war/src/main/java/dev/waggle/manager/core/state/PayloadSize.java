package dev.waggle.manager.core.state;

import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.PayloadSpec;

/** The size of a secret or config, as it counts against the limit for all of them. */
public final class PayloadSize {
  /** The overhead for id, timestamps and so on, so that empty objects count, too. */
  private static final long OVERHEAD = 256;

  private PayloadSize() {}

  public static long of(PayloadObject<?> object) {
    PayloadSpec spec = object.spec();
    long labels =
        spec.labelsOrEmpty().entrySet().stream()
            .mapToLong(label -> (long) label.getKey().length() + label.getValue().length())
            .sum();
    return OVERHEAD + object.name().length() + labels + spec.data().map(Payload::size).orElse(0);
  }
}
