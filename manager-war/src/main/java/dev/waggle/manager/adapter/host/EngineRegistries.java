package dev.waggle.manager.adapter.host;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.membership.cluster.HostEngine.Answer;
import dev.waggle.manager.core.membership.cluster.HostEngine.Failed;
import dev.waggle.manager.core.membership.cluster.HostEngine.Manifest;
import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.policy.RegistryAccount;
import dev.waggle.model.spec.Platform;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Asks registries through the engine, which has the host's proxies, mirrors and certificates.
 *
 * @param engine the engine's socket; empty on the process runtime
 */
public record EngineRegistries(Optional<Path> engine) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_REASON = 400;

  Answer manifest(String image, Optional<String> registryAuth) {
    // Malformed credentials are ignored, as in Docker.
    String auth = registryAuth.filter(RegistryAuth::isWellFormed).orElse("");
    try {
      HttpAnswer answer =
          http().get("/distribution/" + image + "/json", TIMEOUT, "X-Registry-Auth: " + auth);
      Map<?, ?> found = EngineJson.api().fromJson(answer.body(), Map.class);
      return answer.isSuccess()
              && found.get("Descriptor") instanceof Map<?, ?> descriptor
              && descriptor.get("digest") instanceof String digest
          ? new Manifest(
              digest,
              found.get("Platforms") instanceof List<?> all
                  ? all.stream().map(EngineRegistries::platform).toList()
                  : List.of())
          : failure(image, answer);
    } catch (IOException | MalformedJsonException e) {
      return noAnswer(e);
    }
  }

  /** Tests a login as {@code docker login} does, which counts against no pull limit. */
  public Optional<Failed> checkLogin(String prefix, RegistryAccount account) {
    String image = prefix + "/image";
    String login = new String(RegistryAuth.decode(account.authFor(image)), StandardCharsets.UTF_8);
    try {
      HttpAnswer answer = http().post("/auth", login, TIMEOUT);
      return answer.isSuccess() ? Optional.empty() : Optional.of(failure(image, answer));
    } catch (IOException | MalformedJsonException e) {
      return Optional.of(noAnswer(e));
    }
  }

  private LocalHttp http() throws IOException {
    return new LocalHttp(engine.orElseThrow(() -> new IOException("this node has no engine")));
  }

  private static Failed noAnswer(Exception e) {
    return Failed.unavailable("no answer (" + e.getMessage() + ")");
  }

  private static Failed failure(String image, HttpAnswer answer) {
    Map<?, ?> body = EngineJson.api().fromJson(answer.body(), Map.class);
    String message =
        body.get("message") instanceof String text ? text.strip() : "status " + answer.status();

    String reason = Printable.cut(Printable.line(RegistryError.redact(message)), MAX_REASON);
    return new Failed(
        answer.status() == 401 ? RegistryError.DENIED : RegistryError.of(image, reason), reason);
  }

  /** Omits the architecture {@code arm}, as Docker does, because nodes report e.g. armv7l. */
  private static Platform platform(Object entry) {
    Map<?, ?> fields = entry instanceof Map<?, ?> map ? map : Map.of();
    Function<String, Optional<String>> field =
        key ->
            Optional.ofNullable(fields.get(key))
                .map(Object::toString)
                .filter(text -> !text.isEmpty());
    return new Platform(
        field.apply("architecture").filter(name -> !name.equalsIgnoreCase("arm")),
        field.apply("os"),
        Extra.NONE);
  }
}
