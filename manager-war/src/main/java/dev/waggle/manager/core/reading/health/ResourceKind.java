package dev.waggle.manager.core.reading.health;

import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.Resources;
import java.util.function.DoubleUnaryOperator;

/**
 * Formats shortages of memory and CPU. Needed amounts are rounded up and free amounts down, so that
 * the two never look equal.
 */
enum ResourceKind {
  MEMORY,
  CPU;

  private long of(Resources resources) {
    return Math.max(0, this == MEMORY ? resources.memoryBytesOrZero() : resources.nanoCpusOrZero());
  }

  private String text(long amount, DoubleUnaryOperator rounding) {
    return this == MEMORY ? Words.bytes(amount, rounding) : Words.cpus(amount) + " CPU";
  }

  private String suffix() {
    return this == MEMORY ? " of memory" : "";
  }

  /** Returns a text such as "512 MB of memory". */
  String neededText(Resources needed) {
    return text(of(needed), Math::ceil) + suffix();
  }

  String freeText(Resources free) {
    return text(of(free), Math::floor);
  }

  /** The share of the need that is missing; 0 if there is enough. */
  double shortfall(Resources free, Resources needed) {
    return of(needed) > of(free) ? (double) (of(needed) - of(free)) / of(needed) : 0;
  }

  /** Returns a text such as "290 MB of memory free, 512 MB needed". */
  String shortageText(Resources free, Resources needed) {
    return freeText(free) + suffix() + " free, " + text(of(needed), Math::ceil) + " needed";
  }

  /** Returns a text such as "202 MB less memory". */
  String reductionText(Resources free, Resources needed) {
    return text(of(needed) - of(free), Math::ceil) + (this == MEMORY ? " less memory" : " less");
  }
}
