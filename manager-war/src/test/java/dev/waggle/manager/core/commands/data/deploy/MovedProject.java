package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.testing.TestImages;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Base for tests that deploy a Compose project on nodes that may already hold its data. */
public abstract class MovedProject {
  protected static final String DB = "db: {image: 'db:1', volumes: ['data:/db']}";
  protected final Shop shop;
  protected final PolicyWorld world;
  protected final Disks disks;
  protected String directory = "/srv/shop";
  protected final Map<String, ClientDirectory> directories = new HashMap<>();
  protected boolean strict;
  protected Optional<Dialect> dialect = Optional.empty();
  protected List<String> useData = List.of();
  protected Optional<Map<String, String>> images = Optional.empty();

  protected MovedProject() {
    this(new Shop());
  }

  protected MovedProject(Shop shop) {
    this.shop = shop;
    world = shop.world;
    disks = shop.disks;
  }

  protected StackPlan deploy(String... services) {
    String file =
        "services:\n  "
            + String.join("\n  ", services)
            + "\nvolumes: {data: {}, media: {}, old: {external: true}}";
    StackPlan plan =
        shop.deploy(
                shop.request(file)
                    .withDirectory(Optional.of(directory))
                    .withDirectories(Optional.of(directories))
                    .withImages(images)
                    .withDialect(dialect)
                    .withUseData(Optional.of(useData))
                    .withStrict(strict))
            .plan()
            .orElseThrow();
    disks.settle(world);
    return plan;
  }

  /** Stores an image, which the next deploys bring for the service {@code web}. */
  protected void build(int number) {
    Node holder = world.node("n1");
    world.change(draft ->
        draft.put(holder.withBookkeeping(holder.bookkeeping().withRaftId(Optional.of("n1")))));
    StoredImage image =
        new StoredImage(
            TestImages.name(number),
            Version.NONE,
            Instant.EPOCH,
            TestImages.content(number),
            List.of(holder.id()),
            List.of(),
            OptionalLong.empty(),
            OptionalLong.empty());
    world.change(draft -> draft.put(image));
    images = Optional.of(Map.of("shop_web", TestImages.image(number)));
  }

  protected void remove() {
    shop.stack()
        .services()
        .forEach(service -> world.submit(ServiceCommands.remove(service.name())));
    world.pass(3);
  }

  /** Loads the node with tasks, so that the scheduler prefers any other. */
  protected void crowd(String node) {
    shop.submit(
        shop.command(
            "other",
            shop.request(
                "services: {a: {image: a, deploy: {replicas: 5, placement: {constraints: [node.hostname=="
                    + node
                    + "]}}}}")));
  }

  protected List<String> nodesOf(String service) {
    return world.nodesOf("shop_" + service);
  }

  protected List<Mount> mounts(String service) {
    return Specs.mounts(world.stored("shop_" + service).spec());
  }

  protected static List<String> data(StackPlan plan) {
    return plan.data().stream().map(line -> line.name() + ": " + line.text()).toList();
  }

  protected void compose(String node, boolean running, String source) {
    disks.fill(source, node);
    disks.containers.put(
        node,
        List.of(
            new DataReport.DataUser(
                "shop-db-1",
                running,
                "",
                "shop",
                "db",
                List.of(new DataReport.UsedMount(source, "/db", true, source.length() == 64)))));
  }
}
