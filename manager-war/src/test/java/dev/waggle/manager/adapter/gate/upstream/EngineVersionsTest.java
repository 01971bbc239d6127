package dev.waggle.manager.adapter.gate.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.FakeEngine;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.http.EngineDialect;
import dev.waggle.model.api.ApiVersion;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class EngineVersionsTest {

  @ParameterizedTest
  @CsvSource({
    "1.24, 1.41, /v1.56/x?a=/v1.56/, /v1.41/x?a=/v1.56/",
    "1.24, 1.41, /v1.30/x, /v1.30/x",
    "1.24, 1.41, /x, /x",
    "1.24, 1.41, /v1.12/x, /v1.12/x",
    "1.44, 1.52, /v1.24/x, /v1.44/x",
    "1.44, 1.52, /v1.23/x, /v1.23/x",
    "1.44, 1.90, /v1.80/x, /v1.80/x"
  })
  void the_engine_is_asked_in_its_nearest_version(
      String lowest, String highest, String asked, String sent) {
    EngineDialect dialect = new EngineDialect(new ApiVersion(lowest), new ApiVersion(highest));
    assertThat(dialect.target(asked)).isEqualTo(sent);
    assertThat(dialect.tooNewError(asked)).isEmpty();
  }

  @Test
  void an_engine_that_comes_and_changes_is_noticed_and_one_that_is_silent_is_not_forgotten(
      @TempDir Path dir) throws IOException {
    Path socket = dir.resolve("engine.sock");
    AtomicBoolean engineThere = new AtomicBoolean(true);
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    EnginePing ping =
        new EnginePing(
            () -> Optional.of(socket).filter(_ -> engineThere.get()),
            loops.next(),
            Duration.ofMillis(20));
    try {
      TestNode.await(ping.start());
      assertThat(ping.dialect()).isEqualTo(EngineDialect.UNKNOWN);
      try (FakeEngine engine = new FakeEngine(socket)) {
        Eventually.holds(() -> ping.dialect().highest().text().equals("1.41"));
        engine.apiVersion("1.47");
        Eventually.holds(() -> ping.dialect().highest().text().equals("1.47"));
      }
      Files.deleteIfExists(socket);
      try (FakeEngine silent = new FakeEngine(socket)) {
        AtomicInteger asked = new AtomicInteger();
        silent.onPing((_, _) -> asked.incrementAndGet() < 0);
        Eventually.holds(() -> asked.get() > 3);
      }
      assertThat(ping.dialect().highest()).hasToString("1.47");
      assertThat(ping.builder()).contains("1");
      engineThere.set(false);
      Eventually.holds(
          () -> ping.dialect().equals(EngineDialect.UNKNOWN) && ping.builder().isEmpty());
    } finally {
      ping.close();
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }
}
