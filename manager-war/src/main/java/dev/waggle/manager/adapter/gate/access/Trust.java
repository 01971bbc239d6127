package dev.waggle.manager.adapter.gate.access;

import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The sources by which the gate authenticates callers. Each is queried for every connection.
 *
 * @param serverTls the node's certificate and the CA that callers are checked against; empty before
 *     the node has one
 */
public record Trust(
    Managers managers,
    Clients clients,
    ConsoleUsers consoleUsers,
    Certificates certificates,
    Supplier<Optional<SSLContext>> serverTls) {}
