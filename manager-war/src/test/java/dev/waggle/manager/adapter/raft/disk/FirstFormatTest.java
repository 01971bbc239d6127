package dev.waggle.manager.adapter.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.LostRecord;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.VoterHistory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads a log of version 1c6774b: six entries of term 1, the last with commit index 5. */
class FirstFormatTest {
  private static final int LAST_RECORD = 129;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final LogCipher cipher = LogCipher.of(Map.of(1, stored("raft.key")));

  private static byte[] stored(String name) {
    try (InputStream in = FirstFormatTest.class.getResourceAsStream("format-1/" + name)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @BeforeEach
  void fill() {
    disk.put("entries", stored("entries"));
    disk.put("meta", stored("meta"));
  }

  private ChecksummedLog open() {
    return ChecksummedLog.open(disk, cipher, false);
  }

  /** Marks a record as lost, as format 1 did for every unreadable record. */
  private void marks(long index) {
    byte[] vote = Arrays.copyOfRange(disk.get("meta"), 20, disk.get("meta").length - Long.BYTES);
    byte[] body = ByteBuffer.allocate(vote.length + Long.BYTES).put(vote).putLong(index).array();
    byte[] file = FileFrame.wrap(ByteBuffer.wrap(disk.get("meta")).getLong(), body).array();
    ByteBuffer.wrap(file).putInt(8, 1);
    CRC32C crc = new CRC32C();
    crc.update(file, 8, 8);
    crc.update(body);
    ByteBuffer.wrap(file).putInt(16, (int) crc.getValue());
    disk.put("meta", file);
  }

  @Test
  void opens_whole_and_is_carried_on_in_the_present_format() {
    ChecksummedLog log = open();
    assertThat(log.lastAppended()).isEqualTo(6);
    assertThat(log.commitIndex()).isEqualTo(5);
    assertThat(log.vote()).isPresent();
    assertThat(log.lostRecord()).isEmpty();
    assertThat(log.entry(1).internal()).isTrue();
    List<Integer> lengths = List.of(log.entry(2).length(), log.entry(6).length());
    log.append(7, List.of(VoterHistory.entry(1, List.of("a.1"))));
    ChecksummedLog again = open();
    assertThat(again.lastAppended()).isEqualTo(7);
    assertThat(List.of(again.entry(2).length(), again.entry(6).length())).isEqualTo(lengths);
    assertThat(FileFrame.format(disk.get("entries"))).isEqualTo(FileFrame.FORMAT);
  }

  @Test
  void a_kill_at_any_write_of_the_change_loses_nothing() {
    for (int writes = 1; writes < 4; writes++) {
      for (boolean power : new boolean[] {true, false}) {
        fill();
        marks(7);
        if (power) {
          disk.powerGoesAfter(writes - 1);
        } else {
          disk.killsAfter(writes);
        }
        try {
          open();
        } catch (RaftStartException e) {
          assertThat(e).isNotInstanceOf(DamagedLogException.class);
        }
        disk.powerBack();
        assertThat(open().lastAppended()).isEqualTo(6);
        assertThat(open().lostRecord().orElseThrow().index()).isEqualTo(7);
      }
    }
  }

  /** In format 1, too, a record cut short by end of file or by zeros is a torn write. */
  @Test
  void a_half_written_end_is_dropped() {
    byte[] whole = disk.get("entries");
    byte[] before = Arrays.copyOf(whole, whole.length - LAST_RECORD);
    byte[] last = Arrays.copyOfRange(whole, before.length, whole.length);
    for (int at = 0; at < LAST_RECORD - 8; at++) {
      for (UnaryOperator<byte[]> tear :
          List.of(Tears.shortAt(at), Tears.zerosFrom(at, 0), Tears.zerosFrom(at, 200))) {
        fill();
        byte[] torn = tear.apply(last);
        byte[] file = Arrays.copyOf(before, before.length + torn.length);
        System.arraycopy(torn, 0, file, before.length, torn.length);
        disk.put("entries", file);
        ChecksummedLog log = open();
        assertThat(log.lastAppended()).as("torn at %d", at).isEqualTo(5);
        assertThat(log.lostRecord()).as("torn at %d", at).isEmpty();
      }
    }
  }

  /** This includes the length field, which may then point past the end of the file. */
  @Test
  void a_changed_byte_in_the_last_record_is_a_loss_of_an_unknown_term() {
    int length = disk.get("entries").length;
    for (int at = length - LAST_RECORD; at < length; at++) {
      fill();
      disk.flip("entries", at);
      LostRecord lost = open().lostRecord().orElseThrow();
      assertThat(lost).isEqualTo(new LostRecord(6, LostRecord.UNKNOWN, true, lost.name()));
    }
    fill();
    disk.flip("entries", length / 2);
    assertThatThrownBy(this::open).isInstanceOf(DamagedLogException.class);
  }

  /** The marker blocks managers of that version forever. The first upgraded start clears it. */
  @Test
  void its_mark_of_a_half_written_record_is_taken_away() {
    byte[] whole = disk.get("entries");
    disk.put("entries.prev", Arrays.copyOf(whole, whole.length + 40));
    marks(7);
    assertThat(open().lostRecord()).isEmpty();

    fill();
    marks(7);
    disk.put("entries.prev", whole);
    assertThat(open().lostRecord()).as("nothing shows that it never was complete").isPresent();
  }
}
