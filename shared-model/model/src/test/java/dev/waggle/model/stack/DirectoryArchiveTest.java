package dev.waggle.model.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DirectoryArchive.Entry;
import dev.waggle.model.stack.DirectoryArchive.Kind;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryArchiveTest {
  private final DirectoryArchive archive =
      new DirectoryArchive(
          "conf",
          new TreeMap<>(
              Map.of(
                  "d",
                  Entry.empty(Kind.DIRECTORY),
                  "d/ä\n",
                  Entry.empty(Kind.FILE),
                  "link",
                  new Entry(Kind.LINK, Payload.of(new byte[] {'d'})))));

  @ParameterizedTest
  @ValueSource(strings = {"", "..", "../x", "/x", "d/..", "d//x", "link/x", "missing/x", "a\0"})
  void an_entry_must_be_in_a_directory_of_the_archive(String name) {
    assertThat(DirectoryArchive.unpack(archive.pack())).contains(archive);
    archive.entries().put(name, Entry.empty(Kind.FILE));
    assertThat(DirectoryArchive.unpack(archive.pack())).isEmpty();
  }

  @Test
  void the_limit_counts_the_unpacked_bytes() {
    archive
        .entries()
        .put("zeros", new Entry(Kind.FILE, Payload.owning(new byte[DirectoryArchive.MAX_BYTES])));
    assertThat(DirectoryArchive.unpack(archive.pack())).isEmpty();
  }

  @Test
  void damage_never_gives_other_files() {
    for (int at = 0; at < archive.pack().size(); at++) {
      byte[] bytes = archive.pack().bytes();
      assertThat(DirectoryArchive.unpack(Payload.of(Arrays.copyOf(bytes, at)))).isEmpty();
      bytes[at] ^= 4;
      assertThat(DirectoryArchive.unpack(Payload.of(bytes)).orElse(archive)).isEqualTo(archive);
    }
  }
}
