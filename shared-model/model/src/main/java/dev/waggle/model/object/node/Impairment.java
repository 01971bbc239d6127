package dev.waggle.model.object.node;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Node;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The faults of a node that other nodes, the allocator and the scheduler must account for. An older
 * manager drops this record, and the next leader of this version detects the faults again.
 *
 * @param engineUnreachable whether the node's engine does not answer, so that task exits go
 *     unnoticed
 * @param broken the networks that the node reports as not working
 * @param lastTable present while the node has not applied the leader's latest network table
 */
@RecordBuilder
public record Impairment(
    boolean engineUnreachable,
    List<NetworkId> broken,
    Optional<LastTable> lastTable,
    Optional<DiskShortage> disk)
    implements ImpairmentBuilder.With {
  public static final Impairment NONE =
      new Impairment(false, List.of(), Optional.empty(), Optional.empty());

  public Impairment {
    broken = Copies.of(broken);
  }

  /**
   * The addresses and VNIs to which a lagging node's kernel may still send traffic.
   *
   * @param index the log index at which the node was found to lag
   * @param sinceMillis cluster time at which the node was last known to be up to date
   * @param suspended false once the node is sent tables again, and so may learn more addresses
   * @param numbers ranges of addresses and VNIs, by the pool that they were allocated from
   */
  @RecordBuilder
  public record LastTable(
      long index, long sinceMillis, boolean suspended, Map<String, String> numbers)
      implements ImpairmentLastTableBuilder.With {
    public LastTable {
      numbers = Copies.of(numbers);
    }
  }

  public static boolean lacksRoom(Node node) {
    return of(node).disk().orElse(null) == DiskShortage.FULL;
  }

  public static Impairment of(Node node) {
    return node.bookkeeping().impairment().orElse(NONE);
  }
}
