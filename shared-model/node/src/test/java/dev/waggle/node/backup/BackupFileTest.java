package dev.waggle.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.meta.Sha256;
import dev.waggle.model.spec.Payload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks that a backup file is either read back unchanged or rejected. */
class BackupFileTest {
  private static final String SECRET = "corr\u00e9ct horse";
  private static final int SEALED = ChunkCipher.CHUNK + ChunkCipher.TAG;

  /** Uses one key derivation iteration, so that writing thousands of files is fast. */
  private static byte[] written(byte[] content) throws IOException {
    BackupHeader header =
        new BackupHeader(false, 1, Payload.of(new byte[16]), Instant.ofEpochSecond(1_800_000_000));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    BackupWriter writer = new BackupWriter(file, header, SECRET);
    writer.write(content);
    writer.finish();
    return file.toByteArray();
  }

  private static BackupFile read(byte[] file) throws BadBackup {
    return BackupFile.of(ByteBuffer.wrap(file));
  }

  /** Truncates the file and appends a matching checksum. */
  private static byte[] summed(byte[] file, int length) {
    byte[] start = Arrays.copyOf(file, length);
    return ByteBuffer.allocate(length + 32)
        .put(start)
        .put(Sha256.newDigest().digest(start))
        .array();
  }

  @Test
  void content_of_any_length_comes_back() throws Exception {
    for (int length :
        new int[] {0, 1, ChunkCipher.CHUNK, ChunkCipher.CHUNK + 1, 3 * ChunkCipher.CHUNK}) {
      byte[] content = new byte[length];
      new Random(length).nextBytes(content);
      assertThat(read(written(content)).decrypt(SECRET)).isEqualTo(content);
    }
  }

  @Test
  void the_content_needs_the_passphrase_however_its_accents_are_composed() throws Exception {
    byte[] file = written("the database's password".getBytes(UTF_8));

    assertThat(new String(file, UTF_8)).doesNotContain("password");
    assertThatThrownBy(() -> read(file).check("correct horse"))
        .hasMessageStartingWith("wrong passphrase");
    assertThat(read(file).decrypt("corre\u0301ct horse")).asString().endsWith("password");
  }

  @Test
  void any_changed_byte_and_any_cut_is_found_without_the_passphrase() throws IOException {
    byte[] file = written(new byte[100]);
    for (int at = 0; at < file.length; at++) {
      byte[] changed = file.clone();
      changed[at] ^= 1;
      byte[] cut = Arrays.copyOf(file, at);
      assertThatThrownBy(() -> read(changed))
          .hasMessageContaining(at < 8 ? "not a backup" : "damaged");
      assertThatThrownBy(() -> read(cut)).hasMessageContaining("truncated");
    }
  }

  @Test
  void a_new_checksum_hides_no_missing_chunk_and_no_other_date() throws IOException {
    byte[] file = written(new byte[3 * ChunkCipher.CHUNK]);
    for (int rest : new int[] {2 * SEALED, 2 * SEALED + 3}) {
      byte[] shorter = summed(file, BackupHeader.BYTES + rest);
      assertThatThrownBy(() -> read(shorter).decrypt(SECRET)).hasMessageContaining("altered");
    }
    file[BackupHeader.BYTES - 1]++;
    assertThatThrownBy(() -> read(summed(file, file.length - 32)).decrypt(SECRET))
        .isInstanceOf(BadBackup.class);
  }

  @Test
  void a_newer_format_is_named() throws IOException {
    byte[] file = written(new byte[1]);
    ByteBuffer.wrap(file).putInt(8, BackupHeader.FORMAT + 1);

    assertThatThrownBy(() -> read(summed(file, file.length - 32)))
        .hasMessageContaining("install a newer version");
  }
}
