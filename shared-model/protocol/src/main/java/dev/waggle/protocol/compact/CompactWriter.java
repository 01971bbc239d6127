package dev.waggle.protocol.compact;

import dev.waggle.model.net.Ipv4;
import dev.waggle.model.spec.Payload;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.compact.CompactTable.Ending;
import dev.waggle.protocol.compact.CompactTable.Name;
import dev.waggle.protocol.compact.CompactTable.Patch;
import dev.waggle.protocol.compact.CompactTable.Shape;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Encodes one message as a {@link CompactTable}. Rows that do not fit the columns stay plain. */
public final class CompactWriter {
  private static final Predicate<String> SLOT =
      Pattern.compile("[1-9][0-9]{0,17}").asMatchPredicate();

  private final TableBase base;
  private final Map<Shape, List<Member>> shapes = new LinkedHashMap<>();
  private final Map<Patch, List<Member>> patches = new LinkedHashMap<>();
  private final List<MemberRow> plain = new ArrayList<>();
  private final PackedIds.Sink random = new PackedIds.Sink();
  private long check;

  /**
   * @param random the ids and short ids, in the order of the columns
   */
  public record Written(CompactTable table, Payload random) {}

  private record Member(MemberRow row, List<Long> addresses) {}

  private CompactWriter(TableBase base) {
    this.base = base;
  }

  /** Encodes the message. Returns empty if no member fits, or members are not sorted by id. */
  public static Optional<Written> write(Networks message, TableBase base) {
    CompactWriter writer = new CompactWriter(base);
    String last = "";
    for (MemberRow row : message.put().members()) {
      if (row.id().compareTo(last) <= 0) {
        return Optional.empty();
      }
      last = row.id();
      writer.add(row);
    }
    return writer.plain.size() == message.put().members().size()
        ? Optional.empty()
        : Optional.of(writer.finish(message));
  }

  private void add(MemberRow row) {
    Member member = new Member(row, numbers(row.addresses()));
    if (member.addresses().isEmpty() || !PackedIds.ID.fits(row.id())) {
      plain.add(row);
      return;
    }
    Optional<Patch> patch =
        Optional.ofNullable(base.members().get(row.id())).flatMap(old -> patch(old, row));
    if (patch.isPresent()) {
      patches.computeIfAbsent(patch.get(), _ -> new ArrayList<>()).add(member);
    } else if (position(row) >= 0
        && row.names().size() <= CompactTable.MAX_NAMES
        && row.names().stream().allMatch(name -> name.length() <= CompactTable.MAX_NAME_LENGTH)) {
      shapes.computeIfAbsent(shape(row), _ -> new ArrayList<>()).add(member);
    } else {
      plain.add(row);
    }
  }

  /** Returns the IPs as numbers, or an empty list if one is not IPv4 or has a MAC or aliases. */
  private static List<Long> numbers(List<Address> addresses) {
    List<Long> numbers = new ArrayList<>();
    for (Address at : addresses) {
      OptionalLong number = Ipv4.parse(at.ip());
      if (number.isEmpty() || !at.equals(Address.of(at.network(), at.ip()))) {
        return List.of();
      }
      numbers.add(number.getAsLong());
    }
    return numbers;
  }

  private long position(MemberRow row) {
    return Collections.binarySearch(base.nodes(), row.node());
  }

  private static Optional<Patch> patch(MemberRow old, MemberRow row) {
    int count = old.names().size();
    boolean adds =
        row.names().size() == count + 1 && PackedIds.SHORT_ID.fits(row.names().get(count));
    MemberRow without = adds ? row.withNames(row.names().subList(0, count)) : row;
    return without.equals(old.withTrafficState(row.trafficState()))
        ? Optional.of(new Patch(row.addresses().getFirst().network(), row.trafficState(), adds))
        : Optional.empty();
  }

  private static Shape shape(MemberRow row) {
    return new Shape(
        row.service(),
        row.trafficState(),
        row.addresses().stream().map(Address::network).toList(),
        row.names().stream().map(name -> name(name, row)).toList(),
        row.nameservers(),
        row.ports());
  }

  private static Name name(String name, MemberRow row) {
    if (PackedIds.SHORT_ID.fits(name)) {
      return new Name("", Ending.SHORT_ID);
    }
    if (name.endsWith("." + row.id())) {
      int begin = name.lastIndexOf('.', endOfSlot(name) - 1) + 1;
      String slot = name.substring(begin, endOfSlot(name));
      if (SLOT.test(slot)) {
        return new Name(name.substring(0, begin), Ending.SLOT_AND_ID);
      }
      if (slot.equals(row.node().value())) {
        return new Name(name.substring(0, begin), Ending.NODE_AND_ID);
      }
    }
    return new Name(name, Ending.NONE);
  }

  private static int endOfSlot(String taskName) {
    return taskName.lastIndexOf('.');
  }

  private Written finish(Networks message) {
    Stream.concat(shapes.values().stream(), patches.values().stream())
        .forEach(members -> members.sort(Comparator.comparing(one -> one.addresses().getFirst())));
    List<CompactTable.Rows> fullRows = new ArrayList<>();
    shapes.forEach((shape, members) -> fullRows.add(rows(shape, members)));
    List<CompactTable.Patches> patched = new ArrayList<>();
    patches.forEach((patch, members) -> patched.add(encodePatches(patch, members)));
    return new Written(
        new CompactTable(message.withMembers(plain), fullRows, patched, check),
        Payload.owning(random.finish()));
  }

  private CompactTable.Rows rows(Shape shape, List<Member> members) {
    List<Long> nodes = new ArrayList<>();
    List<Long> slots = new ArrayList<>();
    for (Member member : members) {
      MemberRow row = member.row();
      check = CompactTable.checksum(check, row);
      nodes.add(position(row));
      random.write(PackedIds.ID, row.id());
      for (int i = 0; i < row.names().size(); i++) {
        String name = row.names().get(i);
        Name form = shape.names().get(i);
        if (form.ending() == Ending.SHORT_ID) {
          random.write(PackedIds.SHORT_ID, name);
        } else if (form.ending() == Ending.SLOT_AND_ID) {
          slots.add(Long.parseLong(name, form.beginning().length(), endOfSlot(name), 10));
        }
      }
    }
    return new CompactTable.Rows(
        shape,
        column(nodes),
        column(slots),
        IntStream.range(0, shape.networks().size()).mapToObj(i -> addresses(members, i)).toList());
  }

  private CompactTable.Patches encodePatches(Patch patch, List<Member> members) {
    for (Member member : members) {
      check = CompactTable.checksum(check, member.row());
      if (patch.addsShortId()) {
        List<String> names = member.row().names();
        random.write(PackedIds.SHORT_ID, names.getLast());
      }
    }
    return new CompactTable.Patches(patch, addresses(members, 0));
  }

  private static List<Long> addresses(List<Member> members, int network) {
    return column(members.stream().map(member -> member.addresses().get(network)).toList());
  }

  private static List<Long> column(List<Long> numbers) {
    return IntStream.range(0, numbers.size())
        .mapToObj(i -> numbers.get(i) - (i == 0 ? 0 : numbers.get(i - 1)))
        .toList();
  }
}
