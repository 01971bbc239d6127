package dev.waggle.agent.adapter.managerlink;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Sha256;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.Paths;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Two fake managers that serve the same stored images. The first is the node's own. */
public final class ImageManagers implements AutoCloseable {
  public static final int LAYER_BYTES = 400_000;

  /** How a manager answers. The last three apply to layers only. */
  public enum Fault {
    NONE,
    UNKNOWN,
    NO_COPY,
    LOST,
    OTHER_MANIFEST,
    FROZEN,
    CUT,
    DAMAGED
  }

  /** The manager's number, and whole or rest, for each request for a layer. */
  public final List<String> layerRequests = new CopyOnWriteArrayList<>();

  volatile long freeBytes = Long.MAX_VALUE;

  private final Map<String, byte[]> files = new ConcurrentHashMap<>();
  private final List<HttpServer> servers = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final IdleConnections connections = new IdleConnections(Map.of());
  private volatile List<Fault> faults = List.of(Fault.NONE, Fault.NONE);

  public ImageManagers() throws IOException {
    List<ManagerAddress> managers = List.of(start(0), start(1));
    connections.dialAs(managers.getFirst().nodeId(), plain -> plain);
    connections.setManagers(managers);
  }

  /** Returns a client that has seen no manager fail. */
  public ImageDownloads client(Duration readTimeout) {
    return new ImageDownloads(connections, new PullSpace(() -> freeBytes), readTimeout);
  }

  public void answer(Fault first, Fault second) {
    layerRequests.clear();
    faults = List.of(first, second);
  }

  /** Stores an image with one layer for each file name. */
  public StoredImageName add(String... names) throws IOException {
    List<byte[]> layers = new ArrayList<>();
    for (String name : names) {
      layers.add(layer(name));
    }
    byte[] config =
        """
        {"architecture":"%s","os":"linux","config":{"Cmd":["none"]},
         "rootfs":{"type":"layers","diff_ids":%s}}\
        """
            .formatted(
                System.getProperty("os.arch").replace("aarch64", "arm64"),
                layers.stream().map(layer -> '"' + digest(layer) + '"').toList())
            .getBytes(UTF_8);
    StoredImageName name = StoredImageName.of("shop/web", digest(config));
    String manifest =
        """
        {"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json",
         "config":%s,"layers":%s}\
        """
            .formatted(
                put(name, "config.v1+json", config),
                layers.stream().map(layer -> put(name, "layer.v1.tar", layer)).toList());
    files.put(name.hash() + "/" + Paths.MANIFEST, manifest.getBytes(UTF_8));
    return name;
  }

  static byte[] layer(String file) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
      byte[] content = new byte[LAYER_BYTES];
      new SplittableRandom(1).nextBytes(content);
      TarArchiveEntry entry = new TarArchiveEntry(file);
      entry.setSize(content.length);
      entry.setModTime(0);
      tar.putArchiveEntry(entry);
      tar.write(content);
      tar.closeArchiveEntry();
    }
    return bytes.toByteArray();
  }

  static String digest(byte[] blob) {
    return "sha256:" + Sha256.hex(blob);
  }

  @Override
  public void close() {
    connections.setManagers(List.of());
    threads.shutdownNow();
    servers.forEach(server -> server.stop(0));
  }

  private String put(StoredImageName image, String type, byte[] blob) {
    files.put(image.hash() + "/" + digest(blob), blob);
    return "{\"mediaType\":\"application/vnd.oci.image.%s\",\"digest\":\"%s\",\"size\":%s}"
        .formatted(type, digest(blob), blob.length);
  }

  private ManagerAddress start(int number) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(Paths.AGENT_IMAGES, exchange -> serve(number, exchange));
    server.setExecutor(threads);
    server.start();
    servers.add(server);
    return new ManagerAddress(
        new NodeId(("" + number).repeat(25)), "127.0.0.1:" + server.getAddress().getPort());
  }

  private void serve(int number, HttpExchange exchange) throws IOException {
    Fault fault = faults.get(number);
    byte[] file =
        files.get(exchange.getRequestURI().getPath().substring(Paths.AGENT_IMAGES.length() + 1));
    if (fault == Fault.LOST) {
      exchange.sendResponseHeaders(410, -1);
      return;
    }
    if (file == null || fault == Fault.UNKNOWN || fault == Fault.NO_COPY) {
      exchange.sendResponseHeaders(fault == Fault.NO_COPY ? 503 : 404, -1);
      return;
    }
    String range = exchange.getRequestHeaders().getFirst("Range");
    int offset = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
    byte[] body =
        fault == Fault.OTHER_MANIFEST
            ? "{\"config\":{\"digest\":\"sha256:00\"}}".getBytes(UTF_8)
            : Arrays.copyOfRange(file, offset, file.length);
    exchange.sendResponseHeaders(offset == 0 ? 200 : 206, body.length);
    if (file.length > LAYER_BYTES) {
      layerRequests.add(number + (offset == 0 ? " whole" : " rest"));
      if (fault == Fault.DAMAGED) {
        body[body.length / 2]++;
      } else if (fault != Fault.NONE) {
        exchange.getResponseBody().write(body, 0, body.length / 2);
        exchange.getResponseBody().flush();
        if (fault == Fault.CUT) {
          throw new IOException("the server closes the connection");
        }
        return;
      }
    }
    exchange.getResponseBody().write(body);
    exchange.close();
  }
}
