package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.observe.AgentCondition;
import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.app.logs.LogKeeper;
import dev.waggle.agent.app.network.NetworkCoordinator;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.task.ListenerWatch;
import dev.waggle.agent.core.volume.CsiStorage;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The loop's external dependencies.
 *
 * @param dialer creates the manager client, again after each change of the certificate
 * @param releaseVolumes ends the containers that keep volumes from a prune. It blocks
 */
record AgentPorts(
    Engine engine,
    EngineCalls engineCalls,
    Executor pullRetry,
    Dialer dialer,
    LocalTaskStore store,
    NodeDirectory directory,
    AgentCondition condition,
    NetworkCoordinator networks,
    ImageStore images,
    Runnable releaseVolumes,
    UsageMeter meter,
    ListenerWatch.Reader listeners,
    Optional<CsiStorage> storage,
    LogKeeper logs) {

  /** Creates a client for the managers of a swarm. */
  interface Dialer {
    /**
     * @throws dev.waggle.agent.adapter.managerlink.ManagerFailure if the certificate is unusable
     */
    Link dial(NodeIdentity identity, NodeCredentials credentials);
  }

  /** A manager client, with the trust root and issuer that it uses. */
  record Link(ManagerClient managers, TlsInfo tls) {}
}
