package dev.waggle.it.failover;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The example {@code address}, with a mock of its provider that routes the customers' packets. */
final class FloatingAddress implements AutoCloseable {
  static final String ADDRESS = "203.0.113.9";

  private final ReplicatedShop shop;
  private final Process provider;

  FloatingAddress(ReplicatedShop shop) throws IOException {
    this.shop = shop;
    Hosts hosts = shop.hosts();
    List<String> mock =
        new ArrayList<>(List.of("tools/hetzner_mock.py", endpoint(), "token", ADDRESS));
    ReplicatedShop.ALL.forEach(host -> mock.add(hosts.name(host) + "=" + hosts.address(host)));
    ProcessBuilder builder = new ProcessBuilder(hosts.outside(mock)).redirectErrorStream(true);
    builder.environment().putAll(hosts.environment());
    provider = builder.redirectOutput(Path.of("target", "provider.txt").toFile()).start();
  }

  private String endpoint() {
    return shop.hosts().address(254, 8080);
  }

  /** Deploys the example, and returns the machine that has claimed the address. */
  int claim() {
    shop.run(
        "mkdir -p ../address; cd ../address; echo 'include: [waggle:address]' >compose.yaml; ADDRESS=%s HCLOUD_TOKEN=token HCLOUD_ENDPOINT=http://%s/v1 %s"
            .formatted(ADDRESS, endpoint(), ReplicatedShop.DEPLOY));
    return ReplicatedShop.ALL.stream()
        .filter(host -> !shop.engine(host).run("docker ps -qf name=address_claim").isEmpty())
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    try {
      shop.run("docker stack rm address");
    } finally {
      provider.destroyForcibly();
    }
  }
}
