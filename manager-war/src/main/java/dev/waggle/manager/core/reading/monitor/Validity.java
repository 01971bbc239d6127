package dev.waggle.manager.core.reading.monitor;

import dev.waggle.manager.core.reading.monitor.Metric.Sample;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The dates of a certificate.
 *
 * @param certificate which one: {@code node}, {@code ca} or {@code client NAME}
 */
public record Validity(String certificate, Instant from, Instant until) {
  private static final double DAY_SECONDS = 86_400;

  public static List<Metric> metrics(List<Validity> all, Instant now) {
    return List.of(
        Metric.gauge(
            "waggle_certificate_days_left",
            "Days until the certificate expires, by this node's clock.",
            each(all, one -> Duration.between(now, one.until).toSeconds() / DAY_SECONDS)),
        Metric.gauge(
            "waggle_certificate_start_timestamp_seconds",
            "When the certificate became valid.",
            each(all, one -> (double) one.from.getEpochSecond())),
        Metric.gauge(
            "waggle_certificate_expiry_timestamp_seconds",
            "When the certificate expires.",
            each(all, one -> (double) one.until.getEpochSecond())));
  }

  private static List<Sample> each(List<Validity> all, ToDoubleFunction<Validity> value) {
    return all.stream()
        .map(one -> Sample.of("certificate", one.certificate, value.applyAsDouble(one)))
        .toList();
  }
}
