package dev.waggle.manager.core.commands.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSource;
import dev.waggle.testing.TestImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * A project in {@code /srv/shop} of a client, and a swarm with the manager n1 and two workers. It
 * sends what the command line would, and describes the outcome in lines.
 */
public final class Checkout {
  static final Path RELEASED =
      Path.of("src/test/resources/dev/waggle/manager/core/commands/stack/released");

  public final Shop shop = new Shop();
  final PolicyWorld world = shop.world;
  public final Map<String, String> files = new TreeMap<>();
  final Map<String, String> variables = new TreeMap<>();

  /** The client's machine: a node's name, or any other. */
  String machine = "laptop";

  public Checkout() {
    Node first = world.node("n1");
    world.change(draft ->
        draft.put(
            first
                .withSpec(first.spec().withRole(Role.MANAGER))
                .withBookkeeping(
                    first
                        .bookkeeping()
                        .withObservedRole(Role.MANAGER)
                        .withRaftId(Optional.of("n1")))));
  }

  /**
   * Writes the lines to {@code target}, and compares them with those that a released version has
   * written. A scene in {@code corrected-NAME} takes the place of the one with the same heading.
   */
  static void assertAsReleased(String name, List<String> lines) throws IOException {
    Path present = Files.write(Path.of("target", name), lines);
    String expected = Files.readString(RELEASED.resolve(name));
    Path corrected = RELEASED.resolve("corrected-" + name);
    for (String scene : Files.exists(corrected) ? scenes(corrected) : List.<String>of()) {
      int start = expected.indexOf(scene.substring(0, scene.indexOf('\n') + 1));
      assertThat(start).as(scene).isNotNegative();
      expected =
          expected.substring(0, start)
              + scene
              + expected.substring(expected.indexOf("\n\n", start));
    }
    // A deploy no longer has the rules 1.
    expected = expected.replaceAll("(?m)^# .*; rules 1\n(.+\n)*\n", "");
    assertThat(present).usingCharset(UTF_8).hasContent(expected);
  }

  private static List<String> scenes(Path file) throws IOException {
    return List.of(Files.readString(file).strip().split("\n\n", -1));
  }

  /** Deploys, and returns the plan or the refusal, where the tasks run, and the pins. */
  List<String> deploy(String stack) {
    List<String> lines = new ArrayList<>();
    try {
      StackPlan plan = shop.submit(shop.command(stack, request(stack))).plan().orElseThrow();
      plan.notes().forEach(note -> lines.add(note.level().apiName() + " " + note.format()));
      plan.data().forEach(data -> lines.add("data " + data.name() + ": " + data.text()));
      lines.addAll(Shop.lines(plan.changes()));
    } catch (RejectedException refused) {
      return List.of("refused " + refused.getMessage());
    }
    shop.disks.settle(world);
    world.state().servicesOfStack(stack).stream()
        .map(Service::name)
        .sorted()
        .forEach(name -> lines.add("tasks " + name + " " + world.nodesOf(name) + waits(name)));
    for (String node : List.of("n1", "n2", "n3")) {
      new TreeMap<>(world.node(node).spec().labelsOrEmpty())
          .forEach((key, value) -> lines.add("label " + node + " " + key + "=" + value));
    }
    return lines;
  }

  private String waits(String service) {
    List<String> waits = world.waits(service);
    return waits.isEmpty() ? "" : ", waiting " + waits;
  }

  public DeployRequest request(String stack) {
    Map<String, Payload> sent = new TreeMap<>();
    files.forEach((path, text) -> sent.put(path, Shop.bytes(text)));
    StackSource source =
        KeptSource.NONE.source().withDirectory(Optional.of("/srv/shop")).withVariables(variables);
    Map<String, Payload> read = new TreeMap<>();
    Sources disk =
        new Sources() {
          @Override
          public Entry read(String path, int maxBytes) {
            if (!sent.containsKey(path)) {
              return below(path).isEmpty() ? Absent.MISSING : Absent.NO_FILE;
            }
            return new Content(read.computeIfAbsent(path, sent::get));
          }

          @Override
          public Optional<String> variable(String name) {
            return Optional.ofNullable(variables.get(name));
          }
        };
    LoadedStack loaded = ComposeLoader.load(stack, Dialect.COMPOSE, source, disk, Set.of());
    Map<String, ClientDirectory> found = new TreeMap<>();
    loaded.binds().stream()
        .filter(bind -> bind.use().isPresent())
        .forEach(bind ->
            found.computeIfAbsent(
                bind.relative().orElseThrow(),
                path -> describe(path, bind.use().orElseThrow()).orElse(null)));
    return DeployRequest.of(source.withFiles(read))
        .withDirectories(Optional.of(found).filter(_ -> !found.isEmpty()))
        .withImages(loaded.builds().isEmpty() ? Optional.empty() : Optional.of(build(loaded)));
  }

  private Optional<ClientDirectory> describe(String path, DirectoryUse use) {
    if (files.containsKey(path)) {
      return Optional.of(ClientDirectory.ofFile(files.get(path).length()));
    }
    DirectoryArchive archive = new DirectoryArchive(path, below(path));
    if (archive.entries().isEmpty()) {
      return Optional.empty();
    }
    boolean isData = use.role() == DirectoryUse.Role.DATA;
    boolean isCode = use.code() != DirectoryUse.Code.NONE;
    return Optional.of(
        ClientDirectory.UNREAD
            .withIdentity(machine)
            .withArchive(isData ? Optional.empty() : Optional.of(archive.pack()))
            .withCodeFile(isCode ? Optional.of(archive.entries().firstKey()) : Optional.empty()));
  }

  /** The files directly in the directory. */
  private TreeMap<String, DirectoryArchive.Entry> below(String directory) {
    TreeMap<String, DirectoryArchive.Entry> entries = new TreeMap<>();
    files.forEach((path, text) -> {
      Path file = Path.of(".", path);
      if (file.getParent().normalize().equals(Path.of(directory).normalize())) {
        entries.put(
            file.getFileName().toString(),
            new DirectoryArchive.Entry(DirectoryArchive.Kind.FILE, Shop.bytes(text)));
      }
    });
    return entries;
  }

  /** Every build gives the same image. */
  private Map<String, String> build(LoadedStack loaded) {
    String image = store(TestImages.name(1).repository(), 1);
    Map<String, String> images = new HashMap<>();
    loaded.builds().keySet().forEach(service -> images.put(service, image));
    return images;
  }

  /** Stores the build of this number, and returns its name. */
  public String store(String repository, long number) {
    StoredImage image =
        new StoredImage(
            new StoredImageName(repository, TestImages.name(number).hash()),
            Version.NONE,
            Instant.EPOCH,
            TestImages.content(number),
            List.of(Clusters.nodeId("n1")),
            List.of(),
            OptionalLong.empty(),
            OptionalLong.empty());
    world.change(draft -> draft.put(image));
    return image.name().toString();
  }
}
