package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.SiteHealth;
import java.util.List;

/** The first sites of a page, those with a problem first. A view of the past has none. */
public record SiteList(int total, List<SiteHealth> rows) {
  private static final int MAX_ROWS = 100;

  static SiteList of(List<SiteHealth> sites) {
    return new SiteList(sites.size(), sites.stream().limit(MAX_ROWS).toList());
  }
}
