package dev.waggle.manager.app;

import static dev.waggle.manager.adapter.images.SavedImage.layer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.FakeEngine;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.images.SavedImage;
import dev.waggle.manager.adapter.images.SavedImage.Layout;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.commands.image.ImageCommands;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Sha256;
import dev.waggle.model.spec.Role;
import dev.waggle.node.DiskSpace;
import dev.waggle.protocol.Paths;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stored images on three managers with real sockets and disks, and a scripted engine. */
class ImageCopiesIT {
  private static final byte[] LAYER = layer(300_000);
  private static final String ADD = Paths.IMAGES + "?source=example.invalid:5000/app:1";

  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final Swarm swarm = new Swarm(nodes);
  @TempDir Path dir;
  private FakeEngine engine;
  private SSLContext key;
  private volatile SavedImage image;
  private StoredImageName name;
  private volatile boolean engineStalls;

  @BeforeEach
  void threeManagers() throws Exception {
    image = new SavedImage(Layout.CLASSIC, LAYER);
    name = StoredImageName.of("app", image.id());
    engine = new FakeEngine(dir.resolve("engine"));
    engine.script(this::serve);
    for (int i = 0; i < 3; i++) {
      LoopbackNode node = new LoopbackNode(dir, "m" + i, engine.socket()).start();
      nodes.add(node);
      if (i == 0) {
        node.init(false);
        key = RemoteClientsIT.add(node, "ci", "127.0.0.1", Optional.of("shop"));
      } else {
        node.join(nodes.get(0), Role.MANAGER);
        swarm.awaitManager(node);
      }
    }
  }

  @AfterEach
  void stop() throws IOException {
    nodes.forEach(LoopbackNode::close);
    engine.close();
  }

  private boolean serve(String head, Wire wire) throws IOException {
    boolean isSave = head.contains("/get ");
    byte[] body =
        isSave
            ? image.tar()
            : "{\"Id\":\"%1$s\",\"RootFS\":\"%1$s\"}"
                .formatted(image.id())
                .getBytes(StandardCharsets.UTF_8);
    wire.send(
        "HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n"
            .formatted(head.contains("unknown") ? 404 : 200, body.length));
    wire.out.write(body, 0, isSave && engineStalls ? body.length / 2 : body.length);
    return true;
  }

  /** One swarm for all scenes, because starting it takes most of the time. */
  @Test
  void an_image_from_its_add_to_its_removal() throws IOException {
    aFailedAddLeavesNothing();
    aMajorityIsEnoughAndTheThirdCatchesUp();
    aDamagedFileIsFetchedAgain();
    aLostImageComesBack();
    partialCopiesMakeAWholeOne();
    aDemotedManagerKeepsAndReadsNothing();

    nodes.get(1).lifecycle().leave(true);
    await()
        .ignoreException(RejectedException.class)
        .until(() ->
            swarm.leader().state().images().size() == 0
                || swarm.leader().current().submit(ImageCommands.remove(name.toString())) != null);
    awaitEmpty(0);
    assertThat(file(1)).as("a forced leave is a step of recovery").exists();
  }

  @Test
  void a_manager_without_room_drops_an_image_that_nothing_names() throws IOException {
    int roomForOne = (int) ((DiskSpace.IMAGE_RESERVE_BYTES + LAYER.length * 3L / 2) / 1024);
    try (SmallDisk disk = SmallDisk.mount(file(1).getParent(), roomForOne)) {
      assertThat(addAnother(1, 1)).contains("aux");
      assertThat(addAnother(1, 2)).as("a deploy may await the first").contains("less than 2 GB");

      // Through itself it lacks room to add, and through another manager to copy.
      for (int through : List.of(1, 0)) {
        swarm
            .leader()
            .current()
            .submit((draft, _) -> {
              draft
                  .state()
                  .images()
                  .forEach(old -> draft.put(old.withReservedUntilMillis(OptionalLong.of(0))));
              return Verdict.accepted("");
            });
        assertThat(addAnother(through, 3 + through)).contains("aux");
        awaitHolders(3);
        assertThat(swarm.leader().state().images().keys()).containsExactly(name.toString());
        assertThat(disk.path().resolve(Sha256.hex(layer(LAYER.length + 3 + through)))).exists();
      }
    }
  }

  @Test
  void an_upload_is_copied_and_a_broken_one_leaves_nothing() throws IOException {
    byte[] large = layer(20_000_000);
    image = new SavedImage(Layout.CLASSIC, LAYER, large);
    name = StoredImageName.of("app", image.id());
    byte[] whole = SavedImage.upload(LAYER, large, image.config());
    try (Wire client = Wire.unix(nodes.get(1).dataDirectory().socket())) {
      startUpload(client, whole).out.write(whole, 0, whole.length / 2);
      await().untilAsserted(() -> assertThat(file(1).getParent()).isNotEmptyDirectory());
    }
    awaitEmpty(1);

    try (Wire client = Wire.unix(nodes.get(1).dataDirectory().socket())) {
      startUpload(client, whole).out.write(whole);
      assertThat(client.answer().text()).contains("{\"aux\":{\"Name\":\"" + name);
      awaitHolders(3);
      assertThat(client.get(Paths.IMAGE_UPLOAD + "?layers=1").text())
          .contains("\"Platform\":\"linux/", Sha256.hex(LAYER), Sha256.hex(large));

      image = new SavedImage(Layout.CLASSIC, large);
      byte[] configOnly = SavedImage.upload(image.config());
      startUpload(client, configOnly).out.write(configOnly);
      assertThat(client.answer().text()).contains("aux");
    }
    assertThat(engine.seen).noneMatch(request -> request.contains("/images"));
    aKeyUsesOnlyItsOwnNamesAndLayers();
  }

  private void aKeyUsesOnlyItsOwnNamesAndLayers() throws IOException {
    InetSocketAddress manager = Addressing.socketAddress(swarm.leader().clusterAddress());
    image = new SavedImage(Layout.CLASSIC, LAYER);
    byte[] configOnly = SavedImage.upload(image.config());
    byte[] whole = SavedImage.upload(LAYER, image.config());
    try (Wire client = Wire.tls(manager, key)) {
      assertThat(client.get(Paths.IMAGE_UPLOAD + "?layers=1").text()).contains("\"Layers\":[]");
      startUpload(client, configOnly).out.write(configOnly);
      assertThat(client.answer().text()).contains("layer 1 is neither");
      for (byte[] body : List.of(whole, configOnly)) {
        startUpload(client, body).out.write(body);
        assertThat(client.answer().text()).contains("\"Name\":\"waggle.invalid/keys/shop/app:");
      }
    }
  }

  private Wire startUpload(Wire client, byte[] body) throws IOException {
    return client.request(
        "POST",
        Paths.IMAGE_UPLOAD + "?repository=app&config=" + image.id() + "&size=" + body.length,
        "Content-Length: " + body.length);
  }

  private String addAnother(int node, int number) throws IOException {
    image = new SavedImage(Layout.CLASSIC, layer(LAYER.length + number));
    name = StoredImageName.of("app", image.id());
    try (Wire client = Wire.unix(nodes.get(node).dataDirectory().socket())) {
      return client.post(ADD, "").text();
    }
  }

  private void aFailedAddLeavesNothing() throws IOException {
    engineStalls = true;
    try (Wire client = Wire.unix(nodes.get(1).dataDirectory().socket())) {
      assertThat(client.post(Paths.IMAGES + "?source=a%20b", "").status()).isEqualTo(400);
      assertThat(client.post(Paths.IMAGES + "?source=unknown", "").text())
          .contains("No such image: unknown");
      client.request("POST", ADD);
      await().untilAsserted(() -> assertThat(file(1).getParent()).isNotEmptyDirectory());
    }
    awaitEmpty(1);
    engineStalls = false;
  }

  private void aMajorityIsEnoughAndTheThirdCatchesUp() throws IOException {
    nodes.get(2).close();
    add();
    assertThat(file(0)).hasBinaryContent(LAYER);
    nodes.set(2, nodes.get(2).restarted());
    awaitHolders(3);

    engine.seen.clear();
    add();
    assertThat(engine.seen).noneMatch(request -> request.contains("/get"));
    Answer range = read(1, 2, "Range: bytes=5-");
    assertThat(range.header("Content-Range")).isEqualTo("bytes 5-299999/300000");
    assertThat(range.body()).isEqualTo(Arrays.copyOfRange(LAYER, 5, LAYER.length));
    assertThat(read(1, 2, "Range: bytes=300000-").status()).isEqualTo(416);
  }

  private void aDamagedFileIsFetchedAgain() throws IOException {
    // In place: the manager would notice a truncated file without a read.
    Files.write(file(0), new byte[LAYER.length], StandardOpenOption.WRITE);
    assertThatThrownBy(() -> read(1, 0)).isInstanceOf(IOException.class);
    await().untilAsserted(() -> assertThat(file(0)).hasBinaryContent(LAYER));
    awaitHolders(3);
  }

  private void aLostImageComesBack() throws IOException {
    loseAllCopies();
    Files.write(file(2), LAYER);
    awaitHolders(3);
    loseAllCopies();
    await().until(() -> get(1, 0, Paths.MANIFEST).status() == 410);
    add();
    awaitHolders(3);
  }

  private void partialCopiesMakeAWholeOne() throws IOException {
    loseAllCopies();
    Files.delete(file(2).resolveSibling(image.id().replace("sha256:", "")));
    Files.write(file(2), LAYER);
    awaitHolders(3);
  }

  /** Repeats, because a manager may fetch its file again before the last one is deleted. */
  private void loseAllCopies() {
    for (int i = 0; i < 3; i++) {
      assertThat(file(i)).exists();
    }
    await()
        .untilAsserted(() -> {
          for (int i = 0; i < 3; i++) {
            Files.deleteIfExists(file(i));
          }
          for (int i = 0; i < 3; i++) {
            assertThat(read(1, i).status()).isEqualTo(503);
          }
          assertHolders(0);
        });
  }

  private void aDemotedManagerKeepsAndReadsNothing() throws IOException {
    CurrentManager third = nodes.get(2).current();
    NodeId id = nodes.get(2).id();
    AtomicBoolean hasSeenDemotion = new AtomicBoolean();
    third.onStateChanged(() ->
        third
            .localState()
            .flatMap(state -> state.nodes().get(id))
            .filter(node -> !ImageCopies.mayHold(node))
            .ifPresent(_ -> hasSeenDemotion.set(true)));
    swarm.order(Role.WORKER, nodes.get(2));
    swarm.awaitWorker(nodes.get(2));
    // One that lags is evicted before it learns why, and then keeps its files on purpose.
    if (hasSeenDemotion.get()) {
      awaitEmpty(2);
    }
    assertThat(read(2, 0).status()).isEqualTo(404);
  }

  private void add() throws IOException {
    try (Wire client = Wire.unix(nodes.get(1).dataDirectory().socket())) {
      assertThat(client.post(ADD, "").text()).contains("{\"aux\":{\"Name\":\"" + name);
    }
  }

  private Answer read(int caller, int holder, String... headers) throws IOException {
    return get(caller, holder, "sha256:" + Sha256.hex(LAYER), headers);
  }

  private Answer get(int caller, int holder, String part, String... headers) throws IOException {
    try (Wire wire =
        Wire.tls(
            Addressing.socketAddress(nodes.get(holder).clusterAddress()),
            nodes.get(caller).clientTls())) {
      return wire.get(Paths.AGENT_IMAGES + "/" + name.hash() + "/" + part, headers);
    }
  }

  private Path file(int node) {
    return nodes.get(node).directory().resolve("images").resolve(Sha256.hex(LAYER));
  }

  private void awaitEmpty(int node) {
    await().untilAsserted(() -> assertThat(file(node).getParent()).isEmptyDirectory());
  }

  private void awaitHolders(int count) {
    await().untilAsserted(() -> assertHolders(count));
  }

  private void assertHolders(int count) {
    assertThat(swarm.leader().state().images().get(name.toString()).orElseThrow().holders())
        .hasSize(count);
  }
}
