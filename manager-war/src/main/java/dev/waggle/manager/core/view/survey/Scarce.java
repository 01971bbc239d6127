package dev.waggle.manager.core.view.survey;

import dev.waggle.model.spec.Resources;
import java.math.RoundingMode;
import java.util.Optional;

/** The two resources that every node has, with the words for a lack of them. */
enum Scarce {
  MEMORY,
  CPU;

  private long of(Resources resources) {
    return Math.max(0, this == MEMORY ? resources.memoryBytesOrZero() : resources.nanoCpusOrZero());
  }

  /** Needs are rounded up and what is free down, so that the two never read the same. */
  private String text(long amount, RoundingMode rounding) {
    return this == MEMORY ? Units.bytes(amount, rounding) : Units.cpus(amount) + " CPU";
  }

  String need(Resources needed) {
    return text(of(needed), RoundingMode.UP) + (this == MEMORY ? " of memory" : "");
  }

  String free(Resources free) {
    return text(of(free), RoundingMode.DOWN);
  }

  /** The share of the need that is missing. */
  double shortfall(Resources free, Resources needed) {
    return of(needed) > of(free) ? 1 - (double) of(free) / of(needed) : 0;
  }

  /** "290 MB of memory free, 512 MB needed"; empty if there is enough. */
  Optional<String> lack(Resources free, Resources needed) {
    return of(needed) > of(free)
        ? Optional.of(
            free(free)
                + (this == MEMORY ? " of memory" : "")
                + " free, "
                + text(of(needed), RoundingMode.UP)
                + " needed")
        : Optional.empty();
  }

  /** "202 MB less memory"; empty if there is enough. */
  Optional<String> less(Resources free, Resources needed) {
    long missing = of(needed) - of(free);
    return missing > 0
        ? Optional.of(text(missing, RoundingMode.UP) + (this == MEMORY ? " less memory" : " less"))
        : Optional.empty();
  }
}
