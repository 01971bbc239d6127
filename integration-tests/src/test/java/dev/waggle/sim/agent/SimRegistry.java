package dev.waggle.sim.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.SecretDrivers;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.policy.RegistryAccount;
import dev.waggle.model.spec.Payload;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A private repository with tokens that expire, as the engines of all hosts see it. */
public final class SimRegistry implements HostEngine {
  public static final String PRIVATE = SimImages.REGISTRY + "shop";

  private int token;
  private long latest;

  /** Returns {@code USER:TOKEN}, which is valid until {@link #expireToken}. */
  public Payload account() {
    return Payload.of((PRIVATE + ":" + token).getBytes(UTF_8));
  }

  public String login() {
    return RegistryAccount.of(account()).authFor(PRIVATE + "/any");
  }

  public void expireToken() {
    token++;
  }

  /** Moves each tag {@code latest}, and returns its new digest. */
  public String push() {
    return digest(++latest);
  }

  private static String digest(long number) {
    return "sha256:%064x".formatted(number);
  }

  /** Returns the registry's words if none of the logins gets the image. */
  Optional<String> refusal(String image, List<String> logins) {
    if (!image.startsWith(PRIVATE)) {
      return Optional.empty();
    }
    return Flaw.of(image) == Flaw.DENIED || !logins.contains(login())
        ? Optional.of("unauthorized: authentication required")
        : Optional.of("manifest unknown").filter(_ -> Flaw.of(image) == Flaw.MISSING);
  }

  @Override
  public Answer manifest(String image, Optional<String> registryAuth) {
    return refusal(image, registryAuth.stream().toList())
        .<Answer>map(words -> new Failed(RegistryError.of(image, words), words))
        .orElseGet(() ->
            new Manifest(digest(image.endsWith(":latest") ? latest : image.hashCode()), List.of()));
  }

  @Override
  public boolean isConfigured() {
    return true;
  }

  @Override
  public Map<String, Object> info() {
    return Map.of();
  }

  @Override
  public Optional<Map<String, Object>> version() {
    return Optional.empty();
  }

  @Override
  public SecretDrivers secretDrivers() {
    throw new UnsupportedOperationException("no secret has a driver");
  }
}
