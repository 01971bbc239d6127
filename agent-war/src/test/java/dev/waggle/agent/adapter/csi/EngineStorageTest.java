package dev.waggle.agent.adapter.csi;

import static dev.waggle.agent.adapter.csi.Proto.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.waggle.agent.core.volume.CsiStorage;
import dev.waggle.agent.core.volume.VolumeCall;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.node.EnginePlugins;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOrder.Action;
import dev.waggle.testing.FakeNode;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs against a gRPC server and a fake engine, each on a unix socket. */
class EngineStorageTest {
  private static final String ID = "5r3ftp7v5grpc6rsjz2jhxn2h";
  private static final String RECORDED =
      """
      {"AccessMode":{"MountVolume":{}},"CapacityRange":{"RequiredBytes":1024,"LimitBytes":2048},
       "AccessibilityRequirements":{"Requisite":[{"Segments":{"zone":"z2"}}],
                                    "Preferred":[{"Segments":{"zone":"z2"}}]}}\
      """;
  private static final String PLUGIN =
      """
      {"Id":"p","Name":"dir:latest","Enabled":true,"Config":{"PropagatedMount":"/data/published",
       "Interface":{"Socket":"s","Types":["docker.csinode/1.0","docker.csicontroller/1.0"]}}}\
      """;
  private final Map<String, String> ofEngine =
      new ConcurrentHashMap<>(
          Map.of(
              "/plugins/dir:latest/json",
              PLUGIN,
              "/info",
              "{\"DockerRootDir\":\"/root\"}",
              "/containers/json",
              "[]"));
  private final Map<String, Proto> requests = Collections.synchronizedMap(new LinkedHashMap<>());
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private volatile Proto capabilities =
      EMPTY.with(1, Stream.of(1, 2).map(type -> EMPTY.with(1, EMPTY.with(1, type))));
  private volatile Proto created = EMPTY.with(2, "id-data");
  private volatile Status status = Status.OK;
  private String spec = RECORDED;
  private Map<String, Payload> secrets =
      Map.of("key", Payload.of("hush".getBytes(StandardCharsets.UTF_8)));
  private volatile Proto info = EMPTY;
  private Path socket;
  private Server server;
  @AutoClose private FakeNode engine;
  private EngineStorage storage;

  @BeforeEach
  void serve(@TempDir Path directory) throws IOException {
    socket = directory.resolve("e");
    engine =
        new FakeNode(
            socket, request -> "HTTP/1.1 200 OK\r\n\r\n" + ofEngine.get(request.split(" ", 3)[1]));
    storage = new EngineStorage(socket, new EnginePlugins(socket, directory));
    server =
        NettyServerBuilder.forAddress(
                UnixDomainSocketAddress.of(
                    Files.createDirectory(directory.resolve("p")).resolve("s")))
            .channelType(NioServerDomainSocketChannel.class)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .fallbackHandlerRegistry(
                new HandlerRegistry() {
                  @Override
                  public ServerMethodDefinition<?, ?> lookupMethod(
                      String method, String authority) {
                    return ServerMethodDefinition.create(
                        CsiChannel.unary(method),
                        ServerCalls.asyncUnaryCall((request, to) -> answer(method, request, to)));
                  }
                })
            .build()
            .start();
  }

  private void answer(String method, ByteString request, StreamObserver<ByteString> to) {
    if (method.endsWith("Volume")) {
      requests.put(method, Proto.parse(request));
      if (!status.isOk()) {
        to.onError(status.asException());
        return;
      }
    }
    to.onNext(
        (method.endsWith("Capabilities")
                ? capabilities
                : method.endsWith("CreateVolume")
                    ? EMPTY.with(1, created)
                    : method.endsWith("NodeGetInfo") ? info : EMPTY)
            .fields()
            .toByteString());
    to.onCompleted();
  }

  @AfterEach
  void stop() throws InterruptedException {
    server.shutdownNow().awaitTermination();
    loop.shutdownGracefully();
  }

  @Test
  void the_requests_are_those_that_docker_sends() throws IOException {
    assertThat(run(Action.CREATE).outcome().created().orElseThrow().volumeId()).contains("id-data");
    run(Action.ATTACH);
    assertThat(run(Action.MOUNT).path()).contains("/root/plugins/p/propagated-mount/" + ID);
    List<String> recorded = Files.readAllLines(Path.of("src/test/resources/csi/docker-28.calls"));
    // Go writes the access type of a capability last.
    assertThat(sent())
        .isEqualTo(
            recorded.stream().map(line -> line.replace("1a0208011200", "12001a020801")).toList());
  }

  @Test
  void an_empty_size_or_topology_is_left_out() {
    spec =
        "{\"AccessMode\":{\"BlockVolume\":{}},\"CapacityRange\":{},\"AccessibilityRequirements\":{}}";
    run(Action.CREATE);
    Proto request = requests.get("csi.v1.Controller/CreateVolume");
    assertThat(request.fields().asMap()).containsOnlyKeys(1, 3, 4, 5);
    assertThat(request.message(3).fields().asMap()).containsOnlyKeys(1, 3);
  }

  @Test
  void a_plugin_gets_only_the_calls_that_it_has() {
    capabilities = EMPTY;
    assertThat(run(Action.CREATE).outcome().created().orElseThrow().volumeId()).contains("data");
    List.of(Action.ATTACH, Action.MOUNT, Action.UNMOUNT, Action.DETACH, Action.DELETE)
        .forEach(action -> assertThat(failure(action)).isEmpty());
    assertThat(requests)
        .containsOnlyKeys("csi.v1.Node/NodePublishVolume", "csi.v1.Node/NodeUnpublishVolume");
  }

  @Test
  void a_bad_answer_is_a_failure_without_the_secret() throws InterruptedException {
    created = EMPTY;
    assertThat(failure(Action.CREATE)).contains("has no volume id");
    created = EMPTY.with(2, "x".repeat(9_000));
    assertThat(failure(Action.CREATE)).contains("larger than");
    status = Status.UNAUTHENTICATED.withDescription("bad\ntoken hush");
    assertThat(failure(Action.CREATE)).isEqualTo("CreateVolume: UNAUTHENTICATED: bad token *");
    server.shutdownNow().awaitTermination();
    assertThat(failure(Action.CREATE)).contains("cannot reach the plugin");
  }

  @Test
  void the_plugin_is_not_called_if_that_would_do_harm() {
    ofEngine.put(
        "/containers/json", "[{\"Names\":[\"/db\"],\"Mounts\":[{\"Source\":\"/x/" + ID + "\"}]}]");
    assertThat(failure(Action.UNMOUNT)).isEqualTo("container /db still uses it");
    ofEngine.put("/plugins/dir:latest/json", PLUGIN.replace("/data/published", ""));
    assertThat(failure(Action.MOUNT)).contains("needs the propagatedMount");
    secrets = Map.of();
    assertThat(failure(Action.DELETE)).contains("secret token not found");
    assertThat(requests).isEmpty();
  }

  @Test
  void an_error_quotes_no_password_of_a_mount_flag_and_no_escaped_secret() {
    spec = "{\"AccessMode\":{\"MountVolume\":{\"MountFlags\":[\"vers=3,password=sesame\"]}}}";
    secrets = Map.of("key", Payload.of("hu\"sh".getBytes(StandardCharsets.UTF_8)));
    status = Status.INTERNAL.withDescription("mount -o vers=3,password=sesame hu\\\"sh");
    assertThat(failure(Action.MOUNT)).endsWith("mount -o vers=3,password=* *");
  }

  @Test
  void an_engine_that_runs_no_plugin_is_asked_once(@TempDir Path sockets) throws IOException {
    storage = new EngineStorage(socket, new EnginePlugins(socket, sockets));
    ofEngine.put("/plugins", "[]");
    assertThat(storage.plugins()).contains(List.of());
    ofEngine.put("/plugins", "[" + PLUGIN + "]");
    assertThat(storage.plugins()).contains(List.of());
    Path own = Files.createDirectory(sockets.resolve("p"));
    assertThat(storage.plugins().orElseThrow()).hasSize(1);
    Files.delete(own); // as while the plugin restarts
    assertThat(storage.plugins().orElseThrow()).hasSize(1);
  }

  @Test
  void a_huge_description_does_not_become_part_of_the_node() {
    CsiStorage.Plugin plugin = new CsiStorage.Plugin("p", "dir:latest", List.of());
    info = EMPTY.with(1, "n");
    assertThat(storage.describe(plugin)).isPresent();
    info = EMPTY.with(1, "n".repeat(9_000));
    assertThat(storage.describe(plugin).isPresent()).isFalse();
  }

  private List<String> sent() {
    return requests.entrySet().stream()
        .map(call ->
            call.getKey() + " " + HexFormat.of().formatHex(call.getValue().fields().toByteArray()))
        .toList();
  }

  private String failure(Action action) {
    return run(action).outcome().failure().orElse("");
  }

  private VolumeCall.Result run(Action action) {
    VolumeOrder.Subject volume =
        new VolumeOrder.Subject(
            new VolumeId(ID),
            "data",
            "dir:latest",
            Optional.of(EngineJson.api().fromJson(spec, VolumeSpec.class)),
            Map.of("o", "p"),
            Map.of("key", "token"),
            "id-data",
            Map.of("pool", "p"));
    return storage.execute(
        new VolumeCall(
            new VolumeOrder(
                "t",
                action,
                volume,
                "cs2",
                Map.of("device", "d"),
                Optional.empty(),
                Optional.empty()),
            secrets,
            List.of(),
            true));
  }
}
