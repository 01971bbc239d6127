package dev.waggle.it.failover;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.failover.Writer.Ack;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One customer at each machine's address orders through HTTPS. A probe beside each member writes to
 * it directly, because the proxy would hide a second primary.
 */
final class Customers implements AutoCloseable {
  private static final String ORDER =
      """
      while sleep 0.5; do
        start=$(date +%s%3N) item=item-$RANDOM-$RANDOM
        answer=$(curl -fs -m 4 --noproxy '*' --cacert "$1" --connect-to "::$0:" -d "item=$item" https://shop.test/orders) &&
          echo "ack $start $0 ${answer//[^0-9]/}|$item"
      done\
      """;

  /** The timeout ends the loop in the member, which outlives its client. */
  private static final String PROBE =
      """
      while sleep 2; do
        member=$(docker ps -qf 'name=shop_pg\\.') && [ "$member" ] && docker exec "$member" timeout 120 bash -c "$0"
      done\
      """;

  /** {@code \watch} repeats the statement until it fails, as it does on a standby. */
  private static final String PROBE_LOOP =
      """
      while sleep 2; do psql -XqAt -F ' ' <<END
        insert into probes values (gen_random_uuid()) returning 'ack',
          (extract(epoch from statement_timestamp()) * 1000)::bigint,
          left(pg_walfile_name(pg_current_wal_lsn()), 8) || '/$HOSTNAME', id \\watch 0.3
      END
      done\
      """;

  /** Stands for the floating address in a list of machines. */
  static final int FLOATING = 0;

  private final ReplicatedShop shop;
  private final Map<Integer, Writer> customers = new TreeMap<>();
  private final List<Writer> probes = new ArrayList<>();
  private long since;

  Customers(ReplicatedShop shop) {
    this.shop = shop;
    ReplicatedShop.ALL.forEach(host -> add(host, shop.hosts().address(host)));
    startProbes();
  }

  void startProbes() {
    Hosts hosts = shop.hosts();
    for (int host : ReplicatedShop.ALL) {
      Map<String, String> engine = Map.of("DOCKER_HOST", "unix://" + hosts.engineSocket(host));
      probes.add(new Writer(List.of("bash", "-c", PROBE, PROBE_LOOP), engine));
    }
  }

  void stopProbes() {
    probes.forEach(Writer::close);
  }

  void add(int machine, String address) {
    List<String> order = List.of("bash", "-c", ORDER, address, shop.rootCertificate());
    customers.put(machine, new Writer(shop.hosts().outside(order), shop.hosts().environment()));
  }

  /** Waits for a new order at each of these machines. Returns their longest gap since last time. */
  Duration awaitOrders(Collection<Integer> machines) {
    long now = System.currentTimeMillis();
    for (int host : machines) {
      eventually("an order at machine " + host).until(() -> customers.get(host).wroteAfter(now));
    }
    long from = since;
    since = System.currentTimeMillis();
    return machines.stream()
        .map(host -> customers.get(host).longestGapAfter(from))
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  void awaitProbe() {
    long now = System.currentTimeMillis();
    eventually("a probe").until(() -> probes.stream().anyMatch(p -> p.wroteAfter(now)));
  }

  /** Returns the acknowledged orders as {@code ID|ITEM}. */
  List<String> orders() {
    return acks(customers.values()).stream().map(Ack::row).toList();
  }

  /** A second primary would also lose its rows when it follows the first. */
  void assertOnePrimary() {
    List<Ack> acks = acks(probes);
    assertThat(Primaries.overlap(acks)).as("two primaries acknowledged").isEmpty();
    shop.assertHas("select id from probes", acks.stream().map(Ack::row).toList());
  }

  private static List<Ack> acks(Collection<Writer> writers) {
    return writers.stream().flatMap(writer -> writer.acks().stream()).toList();
  }

  @Override
  public void close() {
    customers.values().forEach(Writer::close);
    stopProbes();
  }
}
