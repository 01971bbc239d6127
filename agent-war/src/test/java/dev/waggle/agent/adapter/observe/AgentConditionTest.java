package dev.waggle.agent.adapter.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.node.AgentSocket.Condition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AgentConditionTest {
  @Test
  void a_loop_that_hangs_is_not_ready_until_it_goes_on() {
    AtomicLong nanos = new AtomicLong();
    AgentCondition condition = new AgentCondition(nanos::get);
    Condition well = new Condition(Optional.empty(), true, true, 3, List.of(), Optional.empty());
    condition.set(well);

    nanos.set(TimeUnit.SECONDS.toNanos(29));
    assertThat(condition.current()).isEqualTo(well);
    nanos.set(TimeUnit.SECONDS.toNanos(31));
    assertThat(condition.current().notReady().orElseThrow()).contains("no progress for 31 s");
    condition.set(well);
    assertThat(condition.current()).isEqualTo(well);
  }
}
