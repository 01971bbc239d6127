package dev.waggle.agent.adapter.managerlink;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Logs each distinct message at most once per period, even if several messages alternate. */
final class ThrottledLog {
  private final Logger log;
  private final Duration period;
  private final Map<String, Long> loggedNanos = new HashMap<>();

  ThrottledLog(Logger log, Duration period) {
    this.log = log;
    this.period = period;
  }

  void log(String text, Level level) {
    if (shouldLog(text, System.nanoTime())) {
      log.log(level, "{0}", text);
    }
  }

  void log(String text, Error fault) {
    if (shouldLog(text + fault, System.nanoTime())) {
      log.log(Level.ERROR, text, fault);
    }
  }

  synchronized boolean shouldLog(String text, long nowNanos) {
    loggedNanos.values().removeIf(then -> nowNanos - then > period.toNanos());
    return loggedNanos.putIfAbsent(text, nowNanos) == null;
  }

  synchronized void reset() {
    loggedNanos.clear();
  }
}
