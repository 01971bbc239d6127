package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Caches the engine's {@link DnsClients}. A file keeps it, since the engine may not answer when the
 * next JVM takes the mesh over. Renewed on one thread, and read on any.
 */
final class DnsClientCache {
  private static final Logger LOG = System.getLogger(DnsClientCache.class.getName());

  private final Path file;
  private volatile Optional<DnsClients> last = Optional.empty();

  DnsClientCache(Path directory) {
    file = directory.resolve("clients");
  }

  Optional<DnsClients> last() {
    return last;
  }

  void load() {
    try {
      last =
          Optional.of(HostFiles.read(file))
              .filter(json -> !json.isEmpty())
              .map(json -> EngineJson.log().fromJson(json, DnsClients.class));
    } catch (MalformedJsonException _) {
      last = Optional.empty();
    }
  }

  /** Returns whether the clients have changed. Keeps the old value if the engine fails. */
  boolean refresh(Bridges bridges, Bridges.Reconciled kept) {
    Optional<DnsClients> before = last;
    try {
      last = bridges.dnsClients(kept);
      if (last.isEmpty()) {
        HostFiles.delete(file);
      } else if (!last.equals(before)) {
        ResolverFiles.replace(file, EngineJson.log().toJson(last.get()), 0);
      }
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot read the containers' DNS settings; will retry", e);
    }
    return !last.equals(before);
  }
}
