package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.history.HistorySettings;
import dev.waggle.manager.adapter.history.PostgresAddress;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryConfigTest {
  private static HistorySettings read(Map<String, String> settings) {
    ConfigSource source =
        (ConfigSource)
            Proxy.newProxyInstance(
                Config.class.getClassLoader(),
                new Class<?>[] {ConfigSource.class},
                (_, _, arguments) -> settings.get(arguments[0]));
    Config config =
        (Config)
            Proxy.newProxyInstance(
                Config.class.getClassLoader(),
                new Class<?>[] {Config.class},
                (_, _, arguments) ->
                    arguments == null
                        ? List.of(source)
                        : Optional.ofNullable(settings.get(arguments[0])));
    return HistoryConfig.from(config, Path.of("/data"));
  }

  @Test
  void nothing_said_is_a_month_and_a_hundred_thousand_rows() {
    HistorySettings settings = read(Map.of());
    assertThat(settings.directory()).isEqualTo(Path.of("/data/history"));
    assertThat(settings.maxRows()).isEqualTo(100_000);
    assertThat(settings.maxAge()).isEqualTo(Duration.ofDays(30));
  }

  @Test
  void rows_and_days_can_be_set() {
    HistorySettings settings =
        read(Map.of("waggle.history.rows", "500", "waggle.history.days", "7"));
    assertThat(settings.maxRows()).isEqualTo(500);
    assertThat(settings.maxAge()).isEqualTo(Duration.ofDays(7));
  }

  @Test
  void a_setting_that_is_wrong_is_named() {
    assertThatThrownBy(() -> read(Map.of("waggle.history.rows", "0")))
        .hasMessage("waggle.history.rows must be between 1 and 100000000, not 0");
    assertThatThrownBy(() -> read(Map.of("waggle.history.days", "many")))
        .hasMessage("waggle.history.days must be between 1 and 36500, not many");
  }

  @Test
  void the_password_of_the_shared_database_is_never_repeated() {
    assertThat(
            read(Map.of(
                    "waggle.history.url",
                    "jdbc:postgresql://db/h?password=hush",
                    "waggle.history.password",
                    "hush"))
                .toString())
        .contains("jdbc:postgresql://db/h")
        .doesNotContain("hush");
    for (String wrong :
        List.of(
            "postgres://me:hush@db/h",
            "jdbc:postgresql://db/h;password=hush",
            "jdbc:postgresql://me:hush@db/h",
            "jdbc:postgresql://db:0/h?password=hush")) {
      assertThatThrownBy(() -> read(Map.of("waggle.history.url", wrong)))
          .hasMessageStartingWith("waggle.history.url must look like")
          .hasMessageNotContaining("hush");
    }
  }

  @Test
  void the_password_may_stand_in_a_file_as_an_editor_saves_it(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("password");
    Map<String, String> settings =
        Map.of(
            "waggle.history.url",
            "jdbc:postgresql://db/h",
            "waggle.history.password.file",
            file.toString());
    assertThatThrownBy(() -> read(settings)).hasMessageContaining("cannot read " + file);

    Files.writeString(file, "\uFEFFsch\u00f6n \r\n");
    assertThat(read(settings).shared().flatMap(PostgresAddress::password)).contains("sch\u00f6n ");
  }
}
