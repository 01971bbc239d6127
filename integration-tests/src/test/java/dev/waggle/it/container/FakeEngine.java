package dev.waggle.it.container;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The API socket of a Docker Engine with no engine behind it: its containers are entries in a list.
 * It fails in the ways in which real ones do, when told to.
 */
final class FakeEngine implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_BYTES = 1 << 20;

  /** The engine's failure mode. */
  enum FailureMode {
    WELL,
    /** Closes the connection on container creates, and answers all other requests. */
    FAILING,
    /** Never answers a request to create a container, and answers all else. */
    STALLING,
    /** Closes the connection on pulls, and answers all other requests. */
    NO_PULLS,
    /** Answers 500 to every request. */
    BROKEN,
    /** Takes requests and does not answer. */
    HANGING
  }

  /**
   * An answer.
   *
   * @param status 0 for none, -1 if the connection ends without one
   */
  record Reply(int status, Object body) {
    static final Reply NONE = new Reply(0, Map.of());
    static final Reply END = new Reply(-1, Map.of());

    static Reply error(int status, String message) {
      return new Reply(status, Map.of("message", message));
    }

    byte[] bytes() throws JsonProcessingException {
      return status == 204 ? new byte[0] : JSON.writeValueAsBytes(body);
    }
  }

  /** A container, with the labels that it was created with. */
  record FakeContainer(String id, String name, Map<String, String> labels, boolean runs) {}

  private final Path socket;
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Map<String, FakeContainer> containers = new ConcurrentSkipListMap<>();
  private final List<Long> creations = new CopyOnWriteArrayList<>();
  private final List<String> starts = new CopyOnWriteArrayList<>();
  private final AtomicInteger stalled = new AtomicInteger();
  private final AtomicInteger brokenPulls = new AtomicInteger();
  private Optional<Channel> listener = Optional.empty();
  private volatile FailureMode failureMode = FailureMode.WELL;
  private int made;

  private FakeEngine(Path socket) {
    this.socket = socket;
  }

  static FakeEngine at(Path socket) throws IOException {
    FakeEngine engine = new FakeEngine(socket);
    engine.open();
    return engine;
  }

  Path socket() {
    return socket;
  }

  void open() throws IOException {
    Files.deleteIfExists(socket);
    ServerBootstrap server =
        new ServerBootstrap()
            .group(loop)
            .channel(EpollServerDomainSocketChannel.class)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    connections.add(channel);
                    channel
                        .pipeline()
                        .addLast(new HttpServerCodec(), new HttpObjectAggregator(MAX_BYTES))
                        .addLast(new FakeEngineConnection(FakeEngine.this));
                  }
                });
    listener =
        Optional.of(
            server.bind(new DomainSocketAddress(socket.toFile())).syncUninterruptibly().channel());
  }

  /** Closes the listener and all connections, like a stopped engine. */
  void stop() {
    listener.ifPresent(channel -> channel.close().syncUninterruptibly());
    connections.close().syncUninterruptibly();
  }

  void become(FailureMode now) {
    failureMode = now;
  }

  /** Removes a container without an API request. */
  void lose(String container) {
    containers.remove(container);
  }

  Map<String, FakeContainer> containers() {
    return Map.copyOf(containers);
  }

  /** Returns the {@code nanoTime} of each container create request. */
  List<Long> creations() {
    return List.copyOf(creations);
  }

  /** How many requests {@link FailureMode#STALLING} has left unanswered. */
  int stalled() {
    return stalled.get();
  }

  /** How many pulls {@link FailureMode#NO_PULLS} has ended. */
  int brokenPulls() {
    return brokenPulls.get();
  }

  /** Returns the container id of each start request. */
  List<String> starts() {
    return List.copyOf(starts);
  }

  /** Answers a request. Runs only on the event loop's thread. */
  Reply reply(String method, String path, Map<String, List<String>> query, String body)
      throws JsonProcessingException {
    String what = method + " " + path.replaceFirst("^/v\\d+\\.\\d+(?=/)", "");
    boolean creates = what.equals("POST /containers/create");
    if (creates) {
      creations.add(System.nanoTime());
    }
    return switch (failureMode) {
      case HANGING -> Reply.NONE;
      case BROKEN -> Reply.error(500, "the store is damaged");
      case FAILING -> creates ? Reply.END : done(what, query, body);
      case STALLING -> creates ? stall() : done(what, query, body);
      case NO_PULLS -> what.equals("POST /images/create") ? breakPull() : done(what, query, body);
      case WELL -> done(what, query, body);
    };
  }

  private Reply breakPull() {
    brokenPulls.incrementAndGet();
    return Reply.END;
  }

  private Reply stall() {
    stalled.incrementAndGet();
    return Reply.NONE;
  }

  private Reply done(String what, Map<String, List<String>> query, String body)
      throws JsonProcessingException {
    return switch (what) {
      case "GET /_ping", "HEAD /_ping" -> new Reply(200, "OK");
      case "GET /info" ->
          new Reply(
              200, Map.of("Name", "fake", "NCPU", 2, "MemTotal", 1L << 32, "ServerVersion", "1.0"));
      case "POST /images/create" -> new Reply(200, Map.of("status", "there"));
      case "GET /containers/json" -> new Reply(200, list(query));
      case "POST /containers/create" -> create(query.get("name").getFirst(), JSON.readTree(body));
      default -> withContainer(what);
    };
  }

  private List<Map<String, Object>> list(Map<String, List<String>> query)
      throws JsonProcessingException {
    JsonNode labels = JSON.readTree(query.getOrDefault("filters", List.of("{}")).getFirst());
    return containers.values().stream()
        .filter(made -> hasAll(made, labels.path("label")))
        .map(made ->
            Map.<String, Object>of(
                "Id", made.id(),
                "Names", List.of("/" + made.name()),
                "Labels", made.labels(),
                "State", made.runs() ? "running" : "created",
                "Status", made.runs() ? "Up 2 seconds" : "Created"))
        .toList();
  }

  private static boolean hasAll(FakeContainer made, JsonNode labels) {
    return StreamSupport.stream(labels.spliterator(), false)
        .map(label -> label.asText().split("=", 2))
        .allMatch(label -> {
          String value = made.labels().get(label[0]);
          return value != null && (label.length == 1 || value.equals(label[1]));
        });
  }

  private Reply create(String name, JsonNode spec) {
    if (containers.values().stream().anyMatch(other -> other.name().equals(name))) {
      return Reply.error(409, "the name " + name + " is in use");
    }
    String id = "%064x".formatted(++made);
    Map<String, String> labels = new LinkedHashMap<>();
    spec.path("Labels").properties().forEach(l -> labels.put(l.getKey(), l.getValue().asText()));
    containers.put(id, new FakeContainer(id, name, labels, false));
    return new Reply(201, Map.of("Id", id, "Warnings", List.of()));
  }

  /** {@code POST /containers/ID/start} and the like. */
  private Reply withContainer(String what) {
    List<String> words = Stream.of(what.split("[ /]+")).toList();
    FakeContainer one = words.size() > 2 ? containers.get(words.get(2)) : null;
    if (one == null) {
      return Reply.error(404, "no such thing: " + what);
    }
    String verb = words.get(0) + (words.size() > 3 ? " " + words.get(3) : "");
    return switch (verb) {
      case "GET json" -> new Reply(200, description(one));
      case "POST start" -> {
        starts.add(one.id());
        containers.put(one.id(), new FakeContainer(one.id(), one.name(), one.labels(), true));
        yield new Reply(204, Map.of());
      }
      case "POST stop", "DELETE" -> {
        containers.remove(one.id());
        yield new Reply(204, Map.of());
      }
      default -> Reply.error(404, "no such thing: " + what);
    };
  }

  private static Map<String, Object> description(FakeContainer one) {
    return Map.of(
        "Id",
        one.id(),
        "State",
        Map.of("Status", one.runs() ? "running" : "created", "Pid", one.runs() ? 4711 : 0));
  }

  @Override
  public void close() {
    stop();
    loop.shutdownGracefully();
  }
}
