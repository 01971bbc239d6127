package dev.waggle.it.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A fault of the leader, or of a follower. */
record Blow(Fault fault, boolean atLeader) {
  static Blow leader(Fault fault) {
    return new Blow(fault, true);
  }

  static Blow follower(Fault fault) {
    return new Blow(fault, false);
  }

  /**
   * Returns each blow alone, and each with a blow at a follower.
   *
   * @param seed halves the pairs: any two kinds still meet, with the leader or without it. The next
   *     seed picks the other half.
   */
  static List<List<Blow>> singlesAndPairs(List<Fault> kinds, Optional<Long> seed) {
    List<Blow> blows =
        kinds.stream().flatMap(kind -> Stream.of(leader(kind), follower(kind))).toList();
    List<List<Blow>> all = new ArrayList<>();
    blows.forEach(blow -> all.add(List.of(blow)));
    for (Blow first : blows) {
      for (Fault second : kinds) {
        int sum = first.fault.ordinal() + second.ordinal() + (first.atLeader ? 1 : 0);
        if (seed.isEmpty() || (sum + seed.get()) % 2 == 0) {
          all.add(List.of(first, follower(second)));
        }
      }
    }
    return all;
  }

  @Override
  public String toString() {
    return fault + (atLeader ? " leader" : " follower");
  }
}
