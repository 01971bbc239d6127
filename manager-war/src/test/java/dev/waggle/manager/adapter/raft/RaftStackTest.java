package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.invoke.MethodHandles;
import org.jgroups.logging.LogFactory;
import org.junit.jupiter.api.Test;

class RaftStackTest {

  /** A manager that was demoted is refused by the others dozens of times. */
  @Test
  void the_library_prints_no_trace_for_each_refused_connection() throws IllegalAccessException {
    MethodHandles.lookup().ensureInitialized(RaftGroup.class);

    assertThat(LogFactory.getLog(RaftTransport.class).isWarnEnabled()).isFalse();
    assertThat(LogFactory.getLog(RaftTransport.class).isErrorEnabled()).isTrue();
  }
}
