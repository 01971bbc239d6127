package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.adapter.gate.access.Clients;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;

/** A {@link Clients} whose TLS context and revocations the test sets. */
public final class FakeClients implements Clients {
  public final Set<String> revoked = ConcurrentHashMap.newKeySet();
  public volatile Optional<SSLContext> tls = Optional.empty();
  public volatile boolean informed = true;

  @Override
  public Optional<SSLContext> tls(String address) {
    return tls;
  }

  @Override
  public Optional<String> refusal(String name, String key) {
    return Optional.of(name + " was revoked").filter(_ -> revoked.contains(name));
  }

  @Override
  public Optional<String> stackOf(String name) {
    return Optional.of("shop").filter(_ -> name.equals("ci"));
  }

  @Override
  public Optional<String> expiryWarning(String name) {
    return stackOf(name).map(_ -> "it expires");
  }

  @Override
  public boolean isUpToDate() {
    return informed;
  }
}
