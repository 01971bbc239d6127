package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.access.Clients;
import dev.waggle.manager.adapter.gate.access.Managers;
import dev.waggle.manager.adapter.gate.access.People;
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
 * What the gate asks of the rest of the node. Every supplier is asked anew for each connection, so
 * that certificates and addresses can change while the listeners are open; none may block.
 *
 * @param server the server that the gate stands before
 * @param engine the host's container engine
 * @param leaders who leads
 * @param managers whose manager's certificate still counts, asked for each request
 * @param heartbeats who takes those of the nodes
 * @param assignments who writes to the nodes' streams
 * @param events what the streams of events read
 * @param serverTls the node's certificate, and the CA that clients' certificates are checked
 *     against; empty before the node has one
 * @param clientTls the same for connections to the leader
 * @param certificates what those are worth that clients show
 * @param clients who may use the API from another machine
 * @param people who has a session of the console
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
    People people,
    Supplier<Optional<String>> swarm,
    Optional<Path> data) {}
