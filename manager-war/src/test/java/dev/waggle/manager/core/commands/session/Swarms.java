package dev.waggle.manager.core.commands.session;

import static dev.waggle.manager.core.Clusters.node;

import dev.waggle.manager.core.Clusters;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** States for tests of the newest format. */
public final class Swarms {
  public static final OptionalLong UPGRADED = OptionalLong.of(Cluster.FORMAT);
  public static final OptionalLong OLDER = OptionalLong.empty();

  private Swarms() {}

  public static Clusters.Part ofFormat(long format) {
    Cluster cluster = Clusters.cluster().build();
    return () -> Stream.of(cluster.withBookkeeping(cluster.bookkeeping().withFormat(format)));
  }

  public static Clusters.Part member(String name, Role role, OptionalLong reads) {
    Node plain = node(name).build();
    return () ->
        Stream.of(
            plain
                .withSpec(plain.spec().withRole(role))
                .withBookkeeping(
                    plain.bookkeeping().withObservedRole(role).withReadsFormat(reads)));
  }
}
