package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.process.ProcessDisks;
import dev.waggle.protocol.data.DataFrame;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class DataCallsTest {
  private static byte kindOf(Function<DataQuery, DataReport> disks) {
    return new DataCalls(disks)
        .frameFor(new DataQuery(List.of(), List.of("/"), List.of(), List.of()))[0];
  }

  @Test
  void only_a_whole_report_is_sent() {
    assertThat(kindOf(new ProcessDisks()::report)).isEqualTo(DataFrame.REPORT);
    assertThat(
            kindOf(_ -> {
              throw EngineFailure.temporary("stopped");
            }))
        .isEqualTo(DataFrame.NO_ENGINE);
    assertThat(
            kindOf(_ ->
                new DataReport(
                    "x".repeat(DataFrame.MAX_BYTES), List.of(), List.of(), List.of(), Map.of())))
        .isEqualTo(DataFrame.TOO_LARGE);
  }
}
