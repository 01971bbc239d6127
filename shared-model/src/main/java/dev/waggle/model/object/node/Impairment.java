package dev.waggle.model.object.node;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Node;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What is wrong with a node that has overlay networks, as far as other nodes and the allocator must
 * heed it. An older manager drops it, and the next leader of this version finds it out again.
 *
 * @param blind whether its engine does not answer, so that nobody sees its tasks end
 * @param broken networks that do not work on it, by its own word
 * @param lastTable present while it does not follow the network table
 */
@RecordBuilder
public record Impairment(boolean blind, List<NetworkId> broken, Optional<LastTable> lastTable)
    implements ImpairmentBuilder.With {
  public static final Impairment NONE = new Impairment(false, List.of(), Optional.empty());

  public Impairment {
    broken = Copies.of(broken);
  }

  /**
   * What the node's kernel may still send traffic to.
   *
   * @param index of the log when the node was found to be behind
   * @param sinceMillis cluster time of the last sign that it followed the table
   * @param sealed false once it is sent tables again, which may have other numbers, too
   * @param numbers by their space, as runs: addresses and VNIs
   */
  @RecordBuilder
  public record LastTable(long index, long sinceMillis, boolean sealed, Map<String, String> numbers)
      implements ImpairmentLastTableBuilder.With {
    public LastTable {
      numbers = Copies.of(numbers);
    }
  }

  /** Of a node for which none is stored, {@link #NONE}. */
  public static Impairment of(Node node) {
    return node.bookkeeping().impairment().orElse(NONE);
  }
}
