package dev.waggle.agent.adapter.managerlink;

import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Downloads the files of stored images from one manager after another. Each request has its own
 * connection, so no heartbeat waits behind a layer. Thread-safe.
 */
public final class ImageDownloads implements ImageRelay.Opener {
  private static final Logger LOG = System.getLogger(ImageDownloads.class.getName());
  private static final String LOST = "has no copy, nor has another manager";
  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long LONGEST_PAUSE_MILLIS = 5_000;

  /** A layer may take any time. Only silence ends a request. */
  private static final Duration NO_LIMIT = Duration.ofDays(365);

  /** How long a manager that has failed is asked last. */
  private static final Duration AVOID = Duration.ofMinutes(5);

  private final IdleConnections connections;
  private final Duration readTimeout;
  private final PullSpace space;
  private final Map<ManagerAddress, Long> failedNanos = new ConcurrentHashMap<>();

  /** Takes a file from managers' answers. */
  interface Receiver {
    /** Where the next manager must begin. */
    default long offset() {
      return 0;
    }

    /** Reads the rest of the file. After an {@link IOException} the next manager is asked. */
    void receive(ManagerAddress from, LocalHttpExchange answer) throws IOException;
  }

  public ImageDownloads(IdleConnections connections, PullSpace space) {
    this(connections, space, Duration.ofSeconds(10));
  }

  ImageDownloads(IdleConnections connections, PullSpace space, Duration readTimeout) {
    this.space = space;
    this.connections = connections;
    this.readTimeout = readTimeout;
  }

  @Override
  public ImageRelay open(StoredImageName image) {
    return new LoopbackRegistry(new RelayedImage(image, this, space));
  }

  /**
   * Tries until the receiver has the file. Only 410 for a manifest is final. 404 is not: a follower
   * may lag.
   *
   * @param onWait gets the reasons each time that all managers have failed
   */
  void download(String file, Receiver receiver, Consumer<String> onWait)
      throws InterruptedException {
    for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
      // Sorted and in fixed words, because each new text in a task's status costs a log entry.
      Set<String> reasons = new TreeSet<>();
      boolean lost = false;
      for (ManagerAddress manager : managers()) {
        Optional<String> failure = request(manager, file, receiver);
        if (failure.isEmpty()) {
          return;
        }
        reasons.add(manager.addr() + " " + failure.get());
        lost |= failure.get().equals(LOST);
      }
      if (lost) {
        throw new ImageRelay.Lost();
      }
      onWait.accept(reasons.isEmpty() ? "this node has no session" : String.join(", ", reasons));
      Thread.sleep(pause);
    }
  }

  void avoid(ManagerAddress manager) {
    failedNanos.put(manager, System.nanoTime());
  }

  private List<ManagerAddress> managers() {
    failedNanos.values().removeIf(then -> System.nanoTime() - then > AVOID.toNanos());
    Map<ManagerAddress, Long> failed = new HashMap<>(failedNanos);
    return connections.managers().stream()
        .sorted(Comparator.comparing(manager -> failed.getOrDefault(manager, Long.MIN_VALUE)))
        .toList();
  }

  /** Returns why the manager did not deliver. */
  private Optional<String> request(ManagerAddress manager, String file, Receiver receiver)
      throws InterruptedException {
    long offset = receiver.offset();
    Stream<String> range = offset == 0 ? Stream.empty() : Stream.of("Range: bytes=" + offset + "-");
    Stream<String> headers = Stream.concat(Stream.of("Connection: close"), range);
    String path = Paths.AGENT_IMAGES + "/" + file;
    // An interrupt ends the reads of a channel, but not those of a plain socket.
    try (SocketChannel channel = SocketChannel.open()) {
      Socket socket = connections.dial(channel.socket(), manager);
      socket.getOutputStream().write(LocalHttp.request("GET", path, "", headers));
      socket.setSoTimeout((int) readTimeout.toMillis());
      try (var answer = new LocalHttpExchange(socket.getInputStream(), NO_LIMIT, _ -> {})) {
        if (answer.status() != (offset == 0 ? 200 : 206)) {
          return Optional.of(
              switch (answer.status()) {
                case 404 -> "does not offer it to this node";
                case 410 -> LOST;
                case 503 -> "has no copy";
                default -> "answers " + answer.status();
              });
        }
        receiver.receive(manager, answer);
        return Optional.empty();
      }
    } catch (IOException | IllegalArgumentException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      LOG.log(Level.DEBUG, "cannot download {0} from {1}: {2}", file, manager.addr(), e.toString());
      avoid(manager);
      return Optional.of(e instanceof ProtocolException ? RelayedImage.DAMAGED : "does not answer");
    }
  }
}
