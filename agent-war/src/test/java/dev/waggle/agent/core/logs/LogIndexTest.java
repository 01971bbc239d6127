package dev.waggle.agent.core.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.model.stack.DeletedLogs;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogIndexTest {
  private static final long GB = 1L << 30;
  private static final long MB = 1 << 20;

  private final LogIndex index = new LogIndex();
  private int time;

  private LogPiece add(String stack, String service, long bytes) {
    LogOrigin origin = new LogOrigin(stack, service, "1", false, TestTasks.id(++time), time);
    LogPiece piece = new LogPiece(origin, time, time, bytes);
    index.add(piece);
    return piece;
  }

  @Test
  void a_chatty_service_loses_its_own_oldest_lines_and_none_of_an_older_quiet_one() {
    add("shop", "quiet", 100 * MB);
    List<LogPiece> chatty = new ArrayList<>();
    List<LogPiece> dropped = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      chatty.add(add("shop", "chatty", 100 * MB));
      dropped.addAll(index.takeExcess(GB, 0));
    }
    assertThat(dropped).isEqualTo(chatty.subList(0, 21));
  }

  @Test
  void a_crash_loop_of_tiny_files_is_limited_too() {
    LogPiece quiet = add("shop", "quiet", MB);
    for (int i = 0; i < 60_000; i++) {
      add("shop", "crashing", 80);
    }
    assertThat(index.takeExcess(GB, 0)).doesNotContain(quiet);
    assertThat(index.all(_ -> true)).hasSizeBetween(49_000, 50_000);
  }

  @Test
  void a_disk_gets_what_it_lacks_from_the_largest_service_first() {
    LogPiece small = add("shop", "small", MB);
    LogPiece first = add("shop", "large", 5 * MB);
    LogPiece second = add("shop", "large", 5 * MB);
    assertThat(index.takeExcess(GB, -1)).isEmpty();
    assertThat(index.takeExcess(GB, 2 * MB)).containsExactly(first);
    assertThat(index.takeExcess(GB, Long.MAX_VALUE)).containsExactly(second, small);
  }

  @Test
  void files_expire_by_their_newest_line() {
    LogPiece old = add("a", "a_web", 1);
    LogPiece recent = add("b", "b_web", 1);
    assertThat(index.takeOlderThan(recent.lastNanos())).containsExactly(old);
    assertThat(index.oldestNanos()).isEqualTo(recent.lastNanos());
  }

  @Test
  void a_tombstone_spares_other_stacks_and_the_next_deploy_of_its_own() {
    LogPiece other = add("blog", "blog_web", 1);
    LogPiece deleted = add("shop", "shop_web", 1);
    List<DeletedLogs> tombstone = List.of(new DeletedLogs("shop", Instant.ofEpochMilli(time)));
    LogPiece later = add("shop", "shop_web", 1);

    assertThat(index.takeForbidden(new LogRules(true, Duration.ofDays(7), GB, tombstone)))
        .containsExactly(deleted);
    assertThat(index.takeForbidden(new LogRules(false, Duration.ofDays(7), GB, List.of())))
        .containsExactly(other, later);
  }
}
