package dev.waggle.protocol.compact;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.spec.Payload;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.compact.CompactTable.Name;
import dev.waggle.protocol.compact.CompactTable.Patch;
import dev.waggle.protocol.compact.CompactTable.Shape;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.Address;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decodes a network table message from its compact form, a {@link CompactTable}. Each row consumes
 * an id or an existing row, so a short message cannot expand to many rows.
 */
public final class CompactReader {
  private final List<NodeId> nodes;
  private final PackedIds.Source ids;
  private final List<MemberRow> members = new ArrayList<>();

  private CompactReader(List<NodeRow> nodes, Payload ids) {
    this.nodes = nodes.stream().map(NodeRow::id).sorted().toList();
    this.ids = new PackedIds.Source(ids.bytes());
  }

  /**
   * @param base the agent's table; at the start of a session, the one whose digest it sent
   * @throws IllegalArgumentException if the message is malformed, or was made for another table
   */
  public static Networks read(CompactTable table, Payload ids, NetworkTable base) {
    Networks rest = table.rest();
    CompactReader reader =
        new CompactReader(rest.appliedTo(NetworkTable.EMPTY.withNodes(base.nodes())).nodes(), ids);
    table.rows().forEach(reader::add);
    if (!table.patches().isEmpty()) {
      reader.patch(table.patches(), base.members());
    }
    List<MemberRow> all = reader.members;
    long check = 0;
    for (MemberRow row : all) {
      check = CompactTable.checksum(check, row);
    }
    require(check == table.check(), "it was made for another table");
    all.addAll(rest.put().members());
    all.sort(Comparator.comparing(MemberRow::id));
    return rest.withMembers(all);
  }

  private void add(CompactTable.Rows rows) {
    Shape shape = rows.shape();
    require(
        shape.names().size() <= CompactTable.MAX_NAMES
            && shape.names().stream()
                .allMatch(name -> name.beginning().length() <= CompactTable.MAX_NAME_LENGTH),
        "a row has too many or too long names");
    require(rows.addresses().size() == shape.networks().size(), "a network has no column");
    List<Column> ips = rows.addresses().stream().map(Column::new).toList();
    Column slots = new Column(rows.slots());
    Column positions = new Column(rows.nodes());
    // Copied here, so that all rows share them.
    List<String> nameservers = List.copyOf(shape.nameservers());
    List<MeshPort> ports = List.copyOf(shape.ports());
    while (positions.hasNext()) {
      long position = positions.next();
      require(position >= 0 && position < nodes.size(), "it names an unknown node");
      NodeId node = nodes.get((int) position);
      String id = ids.read(PackedIds.ID);
      List<Address> addresses = new ArrayList<>();
      for (int i = 0; i < ips.size(); i++) {
        addresses.add(Address.of(shape.networks().get(i), Ipv4.text(ips.get(i).next())));
      }
      List<String> names = new ArrayList<>();
      shape.names().forEach(name -> names.add(name(name, id, node, slots)));
      members.add(
          new MemberRow(
              id,
              shape.service(),
              node,
              shape.trafficState(),
              addresses,
              names,
              nameservers,
              ports));
    }
  }

  private String name(Name name, String id, NodeId node, Column slots) {
    return switch (name.ending()) {
      case NONE -> name.beginning();
      case SLOT_AND_ID -> name.beginning() + slots.next() + "." + id;
      case NODE_AND_ID -> name.beginning() + node.value() + "." + id;
      case SHORT_ID -> name.beginning() + ids.read(PackedIds.SHORT_ID);
    };
  }

  private void patch(List<CompactTable.Patches> all, List<MemberRow> base) {
    Map<Address, Patch> byAddress = new LinkedHashMap<>();
    for (CompactTable.Patches group : all) {
      require(
          byAddress.size() + group.addresses().size() <= base.size(), "it changes unknown rows");
      Column ips = new Column(group.addresses());
      while (ips.hasNext()) {
        byAddress.put(Address.of(group.patch().network(), Ipv4.text(ips.next())), group.patch());
      }
    }
    Map<Address, MemberRow> found = tasksAt(byAddress.keySet(), base);
    byAddress.forEach((address, patch) -> {
      MemberRow old = found.get(address);
      if (old == null) {
        throw new IllegalArgumentException("it changes an unknown row at " + address.ip());
      }
      List<String> names = new ArrayList<>(old.names());
      if (patch.addsShortId()) {
        names.add(ids.read(PackedIds.SHORT_ID));
      }
      members.add(old.withTrafficState(patch.trafficState()).withNames(names));
    });
  }

  /** No two tasks share an address. If they did, the checksum would detect a wrong match. */
  private static Map<Address, MemberRow> tasksAt(Set<Address> addresses, List<MemberRow> base) {
    Set<String> ips = addresses.stream().map(Address::ip).collect(Collectors.toSet());
    Map<Address, MemberRow> found = new HashMap<>();
    for (MemberRow row : base) {
      if (!row.addresses().isEmpty()
          && ips.contains(row.addresses().getFirst().ip())
          && PackedIds.ID.fits(row.id())) {
        found.put(row.addresses().getFirst(), row);
      }
    }
    return found;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  private static final class Column {
    private final Iterator<Long> differences;
    private long number;

    Column(List<Long> differences) {
      this.differences = differences.iterator();
    }

    boolean hasNext() {
      return differences.hasNext();
    }

    long next() {
      require(hasNext(), "a column is too short");
      number += differences.next();
      return number;
    }
  }
}
