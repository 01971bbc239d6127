package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.membership.cluster.HostEngine.Failed;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Secret;
import dev.waggle.model.policy.RegistryAccount;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Tests the registry secrets from this manager, to find an expired one before a node needs it. */
public final class RegistryWatch implements AutoCloseable {
  private static final Logger LOG = System.getLogger(RegistryWatch.class.getName());

  /** How soon a new secret is tested. */
  private static final long TICK_SECONDS = 30;

  /** Ten minutes. Registries lock an account after many failed logins. */
  static final int TICKS_BETWEEN_CHECKS = 20;

  /** A secret with new bytes has a new id. */
  private record Login(String prefix, SecretId secret) {}

  private record Result(long dueTick, Optional<String> refusal) {}

  private final Supplier<Optional<ClusterState>> state;
  private final BiFunction<String, RegistryAccount, Optional<Failed>> check;
  private final Map<Login, Result> results = new ConcurrentHashMap<>();
  private final Thread thread = Threads.daemon("waggle-registry-watch", this::run);
  private volatile boolean closed;
  private long ticks;

  /**
   * @param state empty on a worker
   * @param check tests an account at the registry of a prefix
   */
  public RegistryWatch(
      Supplier<Optional<ClusterState>> state,
      BiFunction<String, RegistryAccount, Optional<Failed>> check) {
    this.state = state;
    this.check = check;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (!closed) {
      try {
        TimeUnit.SECONDS.sleep(TICK_SECONDS);
        tick();
      } catch (InterruptedException _) {
        return;
      } catch (RuntimeException e) {
        LOG.log(Level.WARNING, "cannot check the registry secrets: retrying", e);
      }
    }
  }

  void tick() {
    ticks++;
    Map<Login, Secret> secrets = secrets();
    results.keySet().retainAll(secrets.keySet());
    secrets.forEach((login, secret) -> {
      if (!closed && result(login).dueTick() <= ticks) {
        Optional<String> refusal =
            secret
                .spec()
                .data()
                .flatMap(data -> check.apply(login.prefix(), RegistryAccount.of(data)))
                // A registry that does not answer leaves the last verdict in place.
                .flatMap(failed ->
                    failed.error() == RegistryError.DENIED
                        ? Optional.of(failed.reason())
                        : result(login).refusal());
        results.put(login, new Result(ticks + TICKS_BETWEEN_CHECKS, refusal));
      }
    });
  }

  /** Returns the warnings for {@code docker info}. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    secrets()
        .forEach((login, secret) ->
            result(login)
                .refusal()
                .ifPresent(why ->
                    warnings.add(
                        "WARNING: The registry refuses the secret %s for %s: %s. Tasks may not start on a node that lacks their image. Replace the secret, or remove it."
                            .formatted(secret.name(), login.prefix(), why))));
    return warnings;
  }

  public Metric metric() {
    return Metric.gauge(
        "waggle_registry_secret_refused",
        "1 while the registry refuses this secret's login.",
        secrets().entrySet().stream()
            .map(one ->
                Metric.Sample.of(
                    "secret",
                    one.getValue().name(),
                    result(one.getKey()).refusal().isPresent() ? 1 : 0))
            .toList());
  }

  private Result result(Login login) {
    return results.getOrDefault(login, new Result(0, Optional.empty()));
  }

  private Map<Login, Secret> secrets() {
    Map<Login, Secret> secrets = new LinkedHashMap<>();
    state
        .get()
        .map(RegistrySecrets::byPrefix)
        .orElse(Map.of())
        .forEach((prefix, secret) -> secrets.put(new Login(prefix, secret.id()), secret));
    return secrets;
  }

  @Override
  public void close() {
    closed = true;
    Threads.end(Duration.ofSeconds(2), thread);
  }
}
