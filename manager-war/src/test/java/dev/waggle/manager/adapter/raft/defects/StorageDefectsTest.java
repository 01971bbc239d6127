package dev.waggle.manager.adapter.raft.defects;

import static org.assertj.core.api.Assertions.assertThat;

import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntry;
import org.junit.jupiter.api.Test;

/** Reproduces jgroups-raft defects in the state that survives a restart. */
class StorageDefectsTest extends Scene {

  @Test
  void an_entry_of_an_old_term_lowers_the_stored_term() throws Exception {
    begin("ABC");
    net.partition("AB", "C");
    acknowledged(a.write("of term 1"));
    a.crash();
    elect(b, "BC");
    settle();
    assertThat(c.raft().currentTerm()).isEqualTo(2);

    restart(c);

    assertThat(c.raft().currentTerm()).isEqualTo(1);
  }

  @Test
  void deleting_entries_lowers_the_stored_term() throws Exception {
    begin("ABC");
    net.hold("A", "BC");
    a.write("stale");
    Log log = a.raft().log().currentTerm(5);

    log.deleteAllEntriesStartingFrom(2);

    assertThat(log.currentTerm()).isEqualTo(1);
  }

  @Test
  void installing_a_snapshot_lowers_the_stored_term() throws Exception {
    begin("A");
    Log log = a.raft().log().currentTerm(5);

    log.reinitializeTo(7, new LogEntry(3, null));

    assertThat(log.currentTerm()).isEqualTo(3);
  }

  @Test
  void by_default_a_write_is_acknowledged_without_fsync() throws Exception {
    begin("A");

    assertThat(a.raft().log().useFsync()).isFalse();
  }
}
