package dev.waggle.manager.app;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.util.List;
import java.util.Optional;

/** Default node identities for tests to adapt. */
public final class Identities {
  public static final NodeId SELF = new NodeId("aaaaaaaaaaaaaaaaaaaaaaaaa");
  public static final ClusterId CLUSTER = new ClusterId("sssssssssssssssssssssssss");

  /** A worker that knows no manager, at an address reserved for documentation. */
  public static final NodeIdentity WORKER =
      new NodeIdentity(
          NodeIdentity.FORMAT,
          SELF,
          CLUSTER,
          Role.WORKER,
          Stage.MEMBER,
          new Epoch(1, "abc"),
          List.of(),
          Optional.empty(),
          new Listeners(
              "192.0.2.1:2377",
              "192.0.2.1:2377",
              "192.0.2.1:2378",
              Optional.empty(),
              Optional.empty(),
              false),
          DiskIdentity.NONE);

  /** The same node as a manager that is not a Raft member. */
  public static final NodeIdentity MANAGER = WORKER.withRole(Role.MANAGER);

  private Identities() {}
}
