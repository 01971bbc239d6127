package dev.waggle.manager.core.commands.stackkey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.commands.stackvalues.KeptInputs;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExampleShopKeyTest {
  private static final Path SHOP = Path.of("../examples/shop");

  private final ShopKey key = new ShopKey();
  private final Shop shop = key.shop;

  @Test
  void a_bare_checkout_releases_the_replicated_shop_and_leaves_database_and_backup()
      throws IOException {
    try (Stream<Path> files = Files.walk(SHOP, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        // This swarm has no proxy for a site.
        String text =
            Files.readString(file, StandardCharsets.ISO_8859_1).replaceAll(".*x-waggle-site.*", "");
        key.checkout.files.put(SHOP.relativize(file).toString(), text);
      }
    }
    key.checkout.files.put("backup.env", "RESTIC_PASSWORD=a");
    key.checkout.files.put(
        ".env", "DB_PASSWORD=b\nCOMPOSE_FILE=compose.replicated.yaml\nBACKUP=1h");
    DeployRequest first = key.checkout.request("shop");
    shop.deploy(first);
    shop.disks.settle(shop.world);
    Map<String, Object> before = specs();

    KeptNames kept = KeptInputs.names(shop.stack());
    Map<String, Payload> checkout = new TreeMap<>(first.files());
    checkout.keySet().removeIf(path -> path.endsWith(".env"));
    Map<String, String> images = new TreeMap<>(first.images().orElseThrow());
    images.put("shop_web", key.checkout.store(StoredImageName.namespace("shop") + "shop_web", 2));

    assertThat(
            key.deploy(
                first
                    .withFiles(checkout)
                    .withCompose(kept.compose())
                    .withProfiles(kept.profiles())
                    .withKeep(kept.inputs())
                    .withImages(Optional.of(images))))
        .isEmpty();

    assertThat(before).containsKeys("shop_pg", "shop_backup-db");
    assertThat(specs()).containsOnlyKeys(before.keySet());
    assertThat(before.keySet().stream().filter(name -> !before.get(name).equals(specs().get(name))))
        .containsExactly("shop_web");
  }

  private Map<String, Object> specs() {
    Map<String, Object> all = new TreeMap<>();
    for (Service service : shop.stack().services()) {
      all.put(service.name(), service.spec().taskTemplateOrEmpty().containerOrEmpty());
    }
    return all;
  }
}
