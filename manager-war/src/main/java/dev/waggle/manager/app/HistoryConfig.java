package dev.waggle.manager.app;

import dev.waggle.manager.adapter.history.HistorySettings;
import dev.waggle.manager.adapter.history.PostgresAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;

/**
 * How much history a node keeps: {@code waggle.history.rows} (100,000) and {@code
 * waggle.history.days} (30), whichever is less. With {@code waggle.history.url}, {@code .user} and
 * {@code .password} or {@code .password.file} it is copied into PostgreSQL.
 */
final class HistoryConfig {
  private static final long MAX_ROWS = 100_000_000;
  private static final long MAX_DAYS = 36_500;

  private HistoryConfig() {}

  /**
   * @throws IllegalArgumentException with one line that names the setting that is wrong
   */
  static HistorySettings from(Config config, Path dataDir) {
    return new HistorySettings(
        dataDir.resolve("history"),
        number(config, "waggle.history.rows", HistorySettings.DEFAULT_ROWS, MAX_ROWS),
        Duration.ofDays(
            number(config, "waggle.history.days", HistorySettings.DEFAULT_AGE.toDays(), MAX_DAYS)),
        HistorySettings.QUEUED_ROWS,
        ManagerConfig.text(config, "waggle.history.url")
            .map(url ->
                new PostgresAddress(
                    url.strip(),
                    ManagerConfig.text(config, "waggle.history.user"),
                    password(config))));
  }

  private static long number(Config config, String key, long fallback, long max) {
    Optional<String> text = ManagerConfig.text(config, key);
    if (text.isEmpty()) {
      return fallback;
    }
    long number = text.get().matches("\\d{1,9}") ? Long.parseLong(text.get()) : 0;
    if (number < 1 || number > max) {
      throw new IllegalArgumentException(
          key + " must be between 1 and " + max + ", not " + text.get());
    }
    return number;
  }

  private static Optional<String> password(Config config) {
    Optional<String> file = ManagerConfig.text(config, "waggle.history.password.file");
    if (file.isEmpty()) {
      // Read the sources directly: Config would expand a "${" in the password.
      return StreamSupport.stream(config.getConfigSources().spliterator(), false)
          .map(source -> source.getValue("waggle.history.password"))
          .filter(Objects::nonNull)
          .findFirst();
    }
    try {
      return Files.readString(Path.of(file.get())).replaceFirst("^\uFEFF", "").lines().findFirst();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "waggle.history.password.file: cannot read " + file.get() + " as UTF-8 text", e);
    }
  }
}
