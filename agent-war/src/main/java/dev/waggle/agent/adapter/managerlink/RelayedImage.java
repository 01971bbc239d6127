package dev.waggle.agent.adapter.managerlink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Sha256;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** One stored image on its way from the managers. It keeps only the manifest. Thread-safe. */
final class RelayedImage {
  static final String DAMAGED = "has a damaged copy";

  private static final int MAX_MANIFEST_BYTES = 1 << 20;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final StoredImageName name;
  private final ImageDownloads downloads;
  private final PullSpace space;
  private final Map<String, Blob> blobs = new ConcurrentHashMap<>();
  private final Map<String, String> troubleByFile = new ConcurrentHashMap<>();
  private volatile byte[] manifest = {};
  private volatile Optional<String> damage = Optional.empty();

  RelayedImage(StoredImageName name, ImageDownloads downloads, PullSpace space) {
    this.space = space;
    this.name = name;
    this.downloads = downloads;
  }

  void awaitManifest() throws InterruptedException {
    download(Paths.MANIFEST, (_, answer) -> accept(answer.answer(MAX_MANIFEST_BYTES).body()));
  }

  /** The name vouches for the config. The engine checks the layers against that. */
  private void accept(byte[] json) throws IOException {
    JsonNode root = JSON.readTree(json);
    if (!root.at("/config/digest").asText("").startsWith(Blob.DIGEST_PREFIX + name.hash())) {
      throw new ProtocolException("the manifest is that of another image");
    }
    Stream.concat(Stream.of(root.path("config")), root.path("layers").valueStream())
        .map(entry -> new Blob(entry.path("digest").asText(""), entry.path("size").asLong()))
        .forEach(blob -> blobs.put(blob.digest(), blob));
    manifest = json;
  }

  byte[] manifest() {
    return manifest;
  }

  String digest() {
    return Blob.DIGEST_PREFIX + Sha256.hex(manifest);
  }

  Optional<Blob> blob(String digest) {
    return Optional.ofNullable(blobs.get(digest));
  }

  Optional<String> trouble() {
    return troubleByFile.values().stream().min(Comparator.naturalOrder()).or(() -> damage);
  }

  private static String waiting(String why) {
    return "waiting for a manager with the image: " + why + ": see \"waggle image ls\"";
  }

  void release() {
    space.release(this);
  }

  /**
   * Copies the blob from the offset on, and waits while there is no space or no manager sends it.
   *
   * @throws UncheckedIOException if {@code out} fails
   */
  void copy(Blob blob, long offset, OutputStream out) throws InterruptedException {
    while (!space.admit(this, blob)) {
      troubleByFile.put(
          blob.digest(),
          FrozenText.DISK_WAIT.text(
              "the image would leave this manager less than 200 MB: " + DiskSpace.ADVICE));
      Thread.sleep(1_000);
    }
    download(blob.digest(), new Copy(blob, offset, out));
  }

  private void download(String file, ImageDownloads.Receiver receiver) throws InterruptedException {
    downloads.download(
        name.hash() + "/" + file, receiver, why -> troubleByFile.put(file, waiting(why)));
    troubleByFile.remove(file);
  }

  private final class Copy implements ImageDownloads.Receiver {
    private final Blob blob;
    private final OutputStream out;
    private final MessageDigest sum = Sha256.newDigest();
    private long offset;

    /** Who sent the first byte. Empty if the engine resumes: then only it can check the digest. */
    private Optional<ManagerAddress> firstSender = Optional.empty();

    Copy(Blob blob, long offset, OutputStream out) {
      this.blob = blob;
      this.offset = offset;
      this.out = out;
    }

    @Override
    public long offset() {
      return offset;
    }

    @Override
    public void receive(ManagerAddress from, LocalHttpExchange answer) throws IOException {
      if (offset == 0) {
        firstSender = Optional.of(from);
      }
      while (offset < blob.size()) {
        byte[] part = answer.read();
        if (part.length == 0 || part.length > blob.size() - offset) {
          throw new ProtocolException("the file has another size");
        }
        troubleByFile.remove(blob.digest());
        sum.update(part);
        offset += part.length;
        if (offset == blob.size()) {
          firstSender.ifPresent(this::checkDigest);
        }
        try {
          out.write(part);
        } catch (IOException e) {
          throw new UncheckedIOException(e); // no fault of the manager
        }
      }
    }

    /** The engine refuses a damaged file by itself. The next pull must begin elsewhere. */
    private void checkDigest(ManagerAddress sender) {
      if (!blob.digest().endsWith(HexFormat.of().formatHex(sum.digest()))) {
        downloads.avoid(sender);
        damage = Optional.of(waiting(sender.addr() + " " + DAMAGED));
      }
    }
  }
}
