package dev.waggle.agent.adapter.managerlink;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Logs each distinct message at most once per period, even if several messages alternate. */
final class Complaints {
  private final Logger log;
  private final Duration period;
  private final Map<String, Long> saidNanos = new HashMap<>();

  Complaints(Logger log, Duration period) {
    this.log = log;
    this.period = period;
  }

  void say(String text, Level level) {
    if (isNews(text, System.nanoTime())) {
      log.log(level, "{0}", text);
    }
  }

  void say(String text, Error fault) {
    if (isNews(text + fault, System.nanoTime())) {
      log.log(Level.ERROR, text, fault);
    }
  }

  synchronized boolean isNews(String text, long nowNanos) {
    saidNanos.values().removeIf(then -> nowNanos - then > period.toNanos());
    return saidNanos.putIfAbsent(text, nowNanos) == null;
  }

  synchronized void forget() {
    saidNanos.clear();
  }
}
