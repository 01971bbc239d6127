package dev.waggle.manager.adapter.host;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.membership.cluster.SecretDrivers;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.validation.SpecValidator;
import dev.waggle.node.EnginePlugins;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.SecretValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Calls the engine's plugins of the type {@code secretprovider}. An error quotes only the field
 * {@code Err} of an answer: the rest may contain the secret.
 *
 * @param plugins empty on the process runtime
 */
public record SecretPlugins(
    Optional<EnginePlugins> plugins, LegacyPlugins legacy, String hostname, Duration timeout)
    implements SecretDrivers {
  private static final String CAPABILITY = "secretprovider";

  /** Fits the largest secret in base64, with a margin. */
  private static final int MAX_BYTES = 700_000;

  /** {@code DoNotReuse} is not read, because no value is ever reused. */
  public record Reply(Optional<Payload> value, Optional<String> err) {}

  @Override
  public void require(String driver) {
    try {
      socket(driver);
    } catch (IOException e) {
      throw new RejectedException(
          new Rejection.ByStore(Rejection.StoreCode.UNKNOWN, String.valueOf(e.getMessage())));
    }
  }

  @Override
  public List<String> warnings() {
    return plugins.map(EnginePlugins::warnings).orElse(List.of());
  }

  private Path socket(String driver) throws IOException {
    EnginePlugins managed = plugins.orElseThrow(() -> EnginePlugins.notFound(driver));
    try {
      return managed.socket(driver, CAPABILITY);
    } catch (EnginePlugins.MissingException _) {
      return legacy.socket(driver, CAPABILITY);
    }
  }

  @Override
  public SecretValue get(String driver, Map<String, Object> request) {
    String body = EngineJson.api().toJson(request);
    try (LocalHttpExchange call =
        new LocalHttp(socket(driver))
            .send("POST", "/SecretProvider.GetSecret", body, timeout, LegacyPlugins.ACCEPT)) {
      return valueOf(call.answer(MAX_BYTES));
    } catch (EnginePlugins.UnusableException e) {
      return SecretValue.failed(
          e.getMessage() + " on " + hostname + ": install and enable it on every manager");
    } catch (IOException e) {
      return SecretValue.retryLater(e.getMessage() + ": check the plugin on " + hostname);
    }
  }

  private SecretValue valueOf(HttpAnswer answer) {
    SecretValue unreadable =
        SecretValue.failed(
            "its answer (status "
                + answer.status()
                + ") is not a secret: check the plugin on "
                + hostname);
    Reply reply;
    try {
      reply = EngineJson.api().fromJson(answer.body(), Reply.class);
    } catch (MalformedJsonException _) {
      return unreadable;
    }
    if (!reply.err().orElse("").isEmpty()) {
      return SecretValue.refused(ReportLimits.text(reply.err().get()));
    }
    if (answer.status() != 200) {
      return unreadable;
    }
    return reply
        .value()
        .filter(value -> value.size() > 0 && value.size() < SpecValidator.SECRET_LIMIT)
        .map(SecretValue::of)
        .orElse(
            SecretValue.failed(
                "secret data must be larger than 0 and less than "
                    + SpecValidator.SECRET_LIMIT
                    + " bytes"));
  }
}
