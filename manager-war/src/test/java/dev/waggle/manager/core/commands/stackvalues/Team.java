package dev.waggle.manager.core.commands.stackvalues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.commands.stackkey.ShopKey;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.PulledFile;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueContents;
import dev.waggle.model.values.ValueRecord;
import dev.waggle.model.values.ValueSheet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Two laptops and a CI job with a key. Only Anna has the values, and she has deployed them. */
abstract class Team {
  static final String FILE =
      """
      services:
        web:
          image: web:${TAG:-1}
          env_file: .env
          secrets: [key]
        worker:
          image: worker:1
          environment: {DEBUG: "${DEBUG:-true}", DSN: "${DSN}"}
        backup: {image: 'backup:1', profiles: [backup]}
      secrets:
        key: {file: key.txt}
      """;

  final ShopKey swarm = new ShopKey();
  final Shop shop = swarm.shop;
  final Laptop anna = new Laptop(swarm, "anna", FILE);
  final Laptop ben = new Laptop(swarm, "ben", FILE);
  final Laptop job = new Laptop(swarm, "", FILE);

  final Map<String, PulledFile> pulled = new HashMap<>();

  Team() {
    job.isJob = true;
    anna.with(".env", "# production\nPAY=live-1\nDEBUG=false\n").with("key.txt", "key-1").release();
  }

  void pull(Laptop laptop) {
    ValueSheet sheet =
        EngineJson.api()
            .fromJson(
                EngineJson.api().toJsonBytes(laptop.stacks.valueContents("shop")),
                ValueContents.class)
            .sheet();
    var base = new Checkout(laptop.record, List.of(), false, "").digestsFor(sheet.base());
    var digests = new HashMap<>(base);
    Map.of(".env", FileRole.VARIABLES, "key.txt", FileRole.SECRET)
        .forEach((path, role) -> {
          PulledFile file =
              new PulledFile.Merge(sheet, base, (_, _) -> false)
                  .of(
                      path,
                      role,
                      true,
                      Optional.ofNullable(laptop.files.get(path)).map(StackValue::content));
          laptop.with(path, new String(file.content().orElseThrow().bytes(), UTF_8));
          digests.put(path, file.digests());
          pulled.put(path, file);
        });
    laptop.record = Optional.of(new ValueRecord(sheet.base().id(), sheet.base().serial(), digests));
  }

  /** Gives Ben copies of Anna's files, but no record. */
  void copyToBen() {
    ben.files.putAll(anna.files);
  }

  List<String> env(String service) {
    return shop.world
        .stored("shop_" + service)
        .spec()
        .taskTemplateOrEmpty()
        .containerOrEmpty()
        .env()
        .orElse(List.of());
  }

  String image(String service) {
    return shop.world.stored("shop_" + service).spec().imageOrEmpty();
  }

  /** What the service gets, which may be an older version. */
  String secret() {
    return new String(
        shop.world
            .state()
            .secrets()
            .get(
                new SecretId(
                    shop.world
                        .stored("shop_web")
                        .spec()
                        .taskTemplateOrEmpty()
                        .containerOrEmpty()
                        .secretsOrEmpty()
                        .getFirst()
                        .secretId()
                        .orElseThrow()))
            .orElseThrow()
            .spec()
            .data()
            .orElseThrow()
            .bytes(),
        UTF_8);
  }

  /** The newest revision fails, and its deploy rolls it back. */
  void failAndGoBack(Laptop deployer) {
    assertThat(deployer.rollBack(Optional.empty(), Optional.of(shop.stack().newestNumber())))
        .as(deployer.said)
        .isTrue();
    shop.converge();
  }
}
