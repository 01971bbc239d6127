package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.StoredSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/** The file of a {@link StoredSnapshot}: plaintext index, term and voters; encrypted state. */
final class SnapshotFile {
  private static final long MAGIC = 0x57414747_534e4150L; // WAGGSNAP

  private SnapshotFile() {}

  static ByteBuffer encode(StoredSnapshot snapshot, LogCipher cipher) {
    byte[] header = header(snapshot);
    byte[] state = snapshot.state();
    ByteBuffer file =
        FileFrame.begin(MAGIC, Integer.BYTES + header.length + LogCipher.OVERHEAD + state.length);
    file.putInt(header.length).put(header);
    cipher.seal(state, file, header);
    return FileFrame.complete(file);
  }

  private static byte[] header(StoredSnapshot snapshot) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeLong(snapshot.index());
      out.writeLong(snapshot.term());
      out.writeInt(snapshot.voters().size());
      for (String voter : snapshot.voters()) {
        out.writeUTF(voter);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static StoredSnapshot decode(byte[] file, LogCipher cipher) {
    ByteBuffer body = ByteBuffer.wrap(FileFrame.unwrap(LogLoader.SNAPSHOT, MAGIC, file));
    byte[] header = new byte[body.getInt()];
    body.get(header);
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(header))) {
      long index = in.readLong();
      long term = in.readLong();
      List<String> voters = new ArrayList<>();
      for (int i = in.readInt(); i > 0; i--) {
        voters.add(in.readUTF());
      }
      return new StoredSnapshot(index, term, voters, cipher.open(body, header));
    } catch (IOException _) {
      throw FileFrame.damaged("snapshot");
    } catch (GeneralSecurityException e) {
      throw new DamagedLogException(
          "the Raft snapshot is intact, but no key of this node decrypts it ("
              + e.getMessage()
              + "): the snapshot or raft.key belongs to another node",
          e);
    }
  }
}
