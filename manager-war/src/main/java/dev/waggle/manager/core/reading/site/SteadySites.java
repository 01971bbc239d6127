package dev.waggle.manager.core.reading.site;

import dev.waggle.model.site.SiteStatus;
import java.util.List;

/** Holds back answers that differ only in their times, since new ones recompute all views. */
public final class SteadySites {
  private static final long PERIOD_SECONDS = 20;

  private List<SiteStatus> shown = List.of();

  public List<SiteStatus> of(List<SiteStatus> next) {
    if (Math.abs(newest(next) - newest(shown)) >= PERIOD_SECONDS
        || !withoutTimes(next).equals(withoutTimes(shown))) {
      shown = next;
    }
    return shown;
  }

  private static long newest(List<SiteStatus> sites) {
    return sites.stream()
        .flatMap(site -> site.checkedAt().stream())
        .mapToLong(at -> at.getEpochSecond())
        .max()
        .orElse(0);
  }

  private static List<?> withoutTimes(List<SiteStatus> sites) {
    return sites.stream()
        .map(one ->
            List.of(
                one.url(),
                one.service(),
                one.state(),
                one.answer(),
                one.cause(),
                one.certificate()))
        .toList();
  }
}
