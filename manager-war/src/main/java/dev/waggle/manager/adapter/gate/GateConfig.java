package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.access.Clients;
import dev.waggle.manager.adapter.gate.access.ConsoleUsers;
import dev.waggle.manager.adapter.gate.access.Managers;
import dev.waggle.manager.adapter.gate.agents.Assignments;
import dev.waggle.manager.adapter.gate.agents.HeartbeatReceiver;
import dev.waggle.manager.adapter.gate.events.EventSources;
import dev.waggle.manager.adapter.gate.upstream.EngineAddress;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import dev.waggle.manager.adapter.gate.upstream.LocalServer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The gate's dependencies on the rest of the node. Suppliers are queried for each connection, so
 * certificates and addresses can change while the listeners are open. None may block.
 *
 * @param server the application server behind the gate
 * @param engine the host's container engine
 * @param leaders knows the current leader
 * @param managers checks on each request whether a certificate's node is still a manager
 * @param heartbeats receives the nodes' heartbeats
 * @param assignments feeds the nodes' assignment streams
 * @param events feeds the event streams
 * @param serverTls the node's certificate, and the CA that clients' certificates are checked
 *     against; empty before the node has one
 * @param clientTls like {@code serverTls}, for connections to the leader
 * @param certificates checks the certificates that callers present
 * @param clients the remote clients that may use the API
 * @param consoleUsers the console's sessions
 * @param swarm the id of this node's swarm; empty outside of one
 * @param data the node's data directory; empty for a gate without an agent
 */
public record GateConfig(
    LocalServer server,
    EngineAddress engine,
    LeaderView leaders,
    Managers managers,
    HeartbeatReceiver heartbeats,
    Assignments assignments,
    EventSources events,
    Supplier<Optional<SSLContext>> serverTls,
    Supplier<Optional<SSLContext>> clientTls,
    Certificates certificates,
    Clients clients,
    ConsoleUsers consoleUsers,
    Supplier<Optional<String>> swarm,
    Optional<Path> data) {}
