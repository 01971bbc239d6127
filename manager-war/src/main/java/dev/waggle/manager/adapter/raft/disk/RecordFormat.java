package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.LostRecord;
import java.util.Optional;

/** The layout of records in the entries file, and the diagnosis of unreadable ones (R14, R20). */
interface RecordFormat {
  /** The format that this version writes. */
  RecordFormat CURRENT =
      new RecordFormat() {
        @Override
        public Optional<EntryRecord> read(byte[] file, int at) {
          return EntryRecord.read(file, at);
        }

        @Override
        public boolean hasLaterWrite(byte[] file, int at, long index) {
          return RecordHead.hasLaterWrite(file, at, index);
        }

        @Override
        public boolean isTorn(byte[] file, int at) {
          Optional<RecordHead> head = RecordHead.read(file, at);
          int body = at + RecordHead.SIZE;
          if (head.isEmpty()) {
            return body > file.length || Zeros.hasRunIn(file, at, body, file.length);
          }
          int size = head.get().sizeOfRecord();
          return size > file.length - at
              || file[at + size - 1] == 0
              || Zeros.hasRunIn(file, body, at + size - 1, at + size - 1);
        }

        @Override
        public Optional<LostRecord> soleLostRecord(byte[] file, int at, long index) {
          return RecordHead.read(file, at)
              .filter(head -> head.index() == index)
              .filter(head -> endsAt(file, at + head.sizeOfRecord()))
              .map(head -> LostRecordNames.of(index, head.term(), head.internal()));
        }

        private boolean endsAt(byte[] file, int end) {
          return end == file.length || isTorn(file, end);
        }
      };

  static RecordFormat of(int number) {
    return number == FirstFormat.NUMBER ? new FirstFormat() : CURRENT;
  }

  /** The record at an offset, or empty if there is none that is whole and intact. */
  Optional<EntryRecord> read(byte[] file, int at);

  /** Whether something was written after the write that an unreadable entry belongs to. */
  boolean hasLaterWrite(byte[] file, int at, long index);

  /** Whether the file's end or zeros cut the unreadable record short: it was never complete. */
  boolean isTorn(byte[] file, int at);

  /** Returns the unreadable record, if no other complete record can have been lost. */
  Optional<LostRecord> soleLostRecord(byte[] file, int at, long index);
}
