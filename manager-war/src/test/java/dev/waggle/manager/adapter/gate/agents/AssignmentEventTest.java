package dev.waggle.manager.adapter.gate.agents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.NetworkTable;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AssignmentEventTest {
  private final Queue<Runnable> encoder = new ArrayDeque<>();
  private final AssignmentEvent table =
      new AssignmentEvent(
          new Networks(
              new Fence(new ClusterId("c".repeat(25)), 1, 1, 1),
              true,
              NetworkTable.EMPTY,
              List.of()),
          TableBase.NONE,
          encoder::add);

  @Test
  void a_table_is_encoded_once_for_the_streams_that_stay() {
    CompletableFuture<Iterator<byte[]>> leaving = table.parts();
    CompletableFuture<Iterator<byte[]>> staying = table.parts();
    leaving.cancel(false);
    encoder.remove().run();

    assertThat(encoder).isEmpty();
    assertThat(staying.join().next()).isSameAs(table.parts().join().next());
  }

  @Test
  void a_table_whose_streams_have_ended_is_not_encoded_until_another_comes_to_it() {
    table.parts().cancel(false);
    encoder.remove().run();

    CompletableFuture<Iterator<byte[]>> later = table.parts();
    assertThat(later).isNotDone();
    encoder.remove().run();
    assertThat(later).isCompleted();
  }
}
