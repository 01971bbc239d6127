package dev.waggle.manager.adapter.gate.access;

import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * What decides who a caller on the cluster port is. Each part is queried anew for each connection.
 *
 * @param serverTls the node's certificate and the CA that callers are checked against; empty before
 *     the node has one
 */
public record Trust(
    Managers managers,
    Clients clients,
    People people,
    Certificates certificates,
    Supplier<Optional<SSLContext>> serverTls) {}
