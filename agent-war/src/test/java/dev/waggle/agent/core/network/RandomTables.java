package dev.waggle.agent.core.network;

import dev.waggle.model.id.ServiceId;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A network table that changes at random. Its ranges are small, so that addresses, ports and names
 * collide, and its first service crosses the size from which tasks keep their turn.
 */
public final class RandomTables {
  public static final List<NetworkRow> NETWORKS =
      List.of(
          Shop.INGRESS,
          Shop.FRONT,
          Shop.BACK,
          Shop.SECRET,
          Shop.enlarged().networks().stream()
              .filter(NetworkRow::isExtension)
              .findFirst()
              .orElseThrow());
  private static final int NODES = 6;
  private static final int SERVICES = 5;
  private static final int MEMBERS = 260;

  private final Random random;
  private NetworkTable table = NetworkTable.EMPTY;

  public RandomTables(long seed) {
    random = new Random(seed);
    put(
        new NetworkTable(
            IntStream.rangeClosed(1, NODES).mapToObj(Shop::machine).toList(),
            NETWORKS,
            IntStream.range(0, SERVICES).mapToObj(this::service).toList(),
            IntStream.range(0, 130 + random.nextInt(130)).mapToObj(this::member).toList()));
  }

  public NetworkTable table() {
    return table;
  }

  /** Changes a row, or a few. */
  public NetworkTable next() {
    for (int left = random.nextInt(4) == 0 ? random.nextInt(30) : 0; left >= 0; left--) {
      int service = random.nextInt(SERVICES);
      NetworkRow network = any(NETWORKS);
      switch (random.nextInt(16)) {
        case 0, 1 -> put(NetworkTable.EMPTY.withNodes(List.of(node(1 + random.nextInt(NODES)))));
        case 2 -> remove(Shop.node(2 + random.nextInt(NODES - 1)).value());
        case 3, 4 -> put(NetworkTable.EMPTY.withServices(List.of(service(service))));
        case 5 -> remove(random.nextBoolean() ? serviceId(service).value() : network.id().value());
        case 6, 7 -> put(NetworkTable.EMPTY.withNetworks(List.of(varied(network))));
        case 8, 9 -> remove(memberId(random.nextInt(MEMBERS)));
        case 10, 11 ->
            put(
                NetworkTable.EMPTY.withMembers(
                    List.of(any(table.members()).withTrafficState(trafficState()))));
        default -> put(NetworkTable.EMPTY.withMembers(List.of(member(random.nextInt(MEMBERS)))));
      }
    }
    return table;
  }

  private void put(NetworkTable rows) {
    table = table.apply(rows, List.of());
  }

  private void remove(String id) {
    table = table.apply(NetworkTable.EMPTY, List.of(id));
  }

  private NodeRow node(int number) {
    return Shop.machine(number)
        .withAddress("10.71.0." + (rarely() ? 1 + random.nextInt(NODES) : number))
        .withNumber(rarely() ? number + NODES : number)
        .withOtherAddresses(rarely() ? List.of() : List.of("10.71.0.10" + number))
        .withIngressAddress(
            Optional.of("10.200.0." + (rarely() ? number + 1 : 240 + number))
                .filter(_ -> !rarely()))
        .withReachable(!rarely())
        .withSuspect(rarely())
        .withBroken(rarely() ? List.of(any(NETWORKS).id()) : List.of());
  }

  private NetworkRow varied(NetworkRow network) {
    String slice = network.subnet().replace("0/24", 8 * random.nextInt(4) + "/29");
    return network
        .withEncrypted(network.encrypted() != rarely())
        .withName(rarely() ? "other" : network.name())
        .withGateway(network.gateway() + (rarely() ? "0" : ""))
        .withSlices(Map.of(Shop.node(1 + random.nextInt(NODES)).value(), slice));
  }

  private ServiceRow service(int number) {
    return new ServiceRow(
        serviceId(number),
        rarely() ? name() : "service" + number,
        Optional.of(any(List.of("shop", "blog"))).filter(_ -> !rarely()),
        !rarely(),
        NETWORKS.stream()
            .filter(_ -> !rarely())
            .map(on ->
                new ServiceRow.Presence(
                    on.id(),
                    Optional.of(address(on, 230 + number)).filter(_ -> !rarely()),
                    List.of(name()),
                    rarely() ? List.of(address(on, 10 + number)) : List.of()))
            .toList(),
        ports(number),
        List.of());
  }

  private MemberRow member(int number) {
    int service = random.nextBoolean() ? 0 : random.nextInt(SERVICES);
    return new MemberRow(
        memberId(number),
        Optional.of(serviceId(service)).filter(_ -> random.nextInt(12) > 0),
        Shop.node(1 + random.nextInt(NODES)),
        trafficState(),
        NETWORKS.stream()
            .filter(_ -> !rarely())
            .map(on ->
                new MemberRow.Address(
                    on.id(),
                    address(on, 1 + random.nextInt(220)),
                    Optional.empty(),
                    rarely() ? List.of(name()) : List.of()))
            .toList(),
        List.of("task" + number, rarely() ? name() : "host" + number),
        List.of(),
        ports(service));
  }

  private List<MeshPort> ports(int service) {
    return List.of(
        new MeshPort(PortProtocol.TCP, rarely() ? 8080 : 8080 + service, rarely() ? 81 : 80),
        new MeshPort(PortProtocol.UDP, 8080 + service, 80));
  }

  private static String address(NetworkRow network, int last) {
    return network.subnet().replace("0/24", String.valueOf(last));
  }

  private static ServiceId serviceId(int number) {
    return new ServiceId(Shop.id("service" + number));
  }

  private static String memberId(int number) {
    return Shop.id("m" + number + "x");
  }

  private TrafficState trafficState() {
    return rarely() ? any(List.of(TrafficState.values())) : TrafficState.SERVING;
  }

  private String name() {
    return any(List.of("db", "Web", "service1", "task7", "tasks.service0"));
  }

  private boolean rarely() {
    return random.nextInt(6) == 0;
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
