package dev.waggle.manager.adapter.raft.defects;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.View;

/**
 * Simulates JGroups below JGroups RAFT: views, and connections that keep order and never duplicate.
 * A message may be late, but only a partition or a crash loses it. A multicast reaches the members
 * that have installed the sender's view.
 *
 * <p>Members are named by letters, so {@code "BC"} is B and C. The first of a view coordinates.
 */
final class Network {
  private final Map<String, Member> members = new TreeMap<>();
  private final Map<Member, View> views = new HashMap<>();
  private final Map<String, Line> lines = new TreeMap<>();
  private final Set<Line> held = new HashSet<>();
  private final Set<Line> cut = new HashSet<>();
  private long lastView;

  Member add(String id) {
    Member member = new Member(id, this);
    members.put(id, member);
    return member;
  }

  List<Member> members(String ids) {
    return Arrays.stream(ids.split("")).map(members::get).toList();
  }

  List<Member> running() {
    return members.values().stream().filter(Member::isUp).toList();
  }

  /** Cuts the connections between the sides, heals all others, and gives each side its view. */
  void partition(String... sides) {
    cut.clear();
    held.clear();
    String all = String.join("", members.keySet());
    for (Line line : lines(all, all)) {
      if (Arrays.stream(sides).noneMatch(line::isWithin)) {
        cut.add(line);
        line.messages.clear();
      }
    }
    for (String side : sides) {
      install(side, side);
    }
    run();
  }

  /** Ends a partition with one view. Held connections stay held. */
  void reconnect(String view) {
    cut.clear();
    install(view, view);
    run();
  }

  /** Installs a view only {@code at} some members: the others have not heard of it yet. */
  void install(String at, String view) {
    List<Address> addresses = members(view).stream().map(Member::address).toList();
    View next = new View(addresses.getFirst(), ++lastView, addresses);
    members(at).forEach(member -> views.put(member, next));
    members(at).forEach(member -> member.receive(next));
  }

  /** Delays messages until {@link #release} or the next {@link #partition}. */
  void hold(String from, String to) {
    held.addAll(lines(from, to));
  }

  void release(String from, String to) {
    lines(from, to).forEach(held::remove);
    run();
  }

  List<Message> inFlight(String from, String to) {
    return lines(from, to).stream().flatMap(line -> line.messages.stream()).toList();
  }

  /** Delivers messages and lets the members work, until nothing is left to do. */
  void run() {
    boolean busy = true;
    while (busy) {
      busy = false;
      for (Line line : List.copyOf(lines.values())) {
        if (!held.contains(line) && !line.messages.isEmpty()) {
          line.to.receive(line.messages.remove());
          busy = true;
        }
      }
      for (Member member : members.values()) {
        busy |= member.work();
      }
    }
  }

  void send(Member from, Message message) {
    message.setSrc(from.address());
    for (Member to : running()) {
      Line line = line(from, to);
      if (!cut.contains(line) && isFor(line, message)) {
        line.messages.add(message);
      }
    }
  }

  private boolean isFor(Line line, Message message) {
    if (message.getDest() != null) {
      return message.getDest().equals(line.to.address());
    }
    if (line.from == line.to) {
      return !message.isFlagSet(Message.TransientFlag.DONT_LOOPBACK);
    }
    return views.get(line.from).equals(views.get(line.to));
  }

  void dropLinesOf(Member member) {
    views.remove(member);
    lines.values().stream()
        .filter(line -> line.from == member || line.to == member)
        .forEach(line -> line.messages.clear());
  }

  private List<Line> lines(String from, String to) {
    List<Line> found = new ArrayList<>();
    for (Member sender : members(from)) {
      members(to).forEach(receiver -> found.add(line(sender, receiver)));
    }
    return found;
  }

  private Line line(Member from, Member to) {
    return lines.computeIfAbsent(from.id + to.id, _ -> new Line(from, to, new ArrayDeque<>()));
  }

  private record Line(Member from, Member to, Queue<Message> messages) {
    boolean isWithin(String side) {
      return side.contains(from.id) && side.contains(to.id);
    }
  }
}
