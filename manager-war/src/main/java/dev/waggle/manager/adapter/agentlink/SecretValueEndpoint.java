package dev.waggle.manager.adapter.agentlink;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.SecretValue;
import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;

/** Serves agents the values of secrets that have a driver. */
@WebServlet(urlPatterns = Paths.SECRET_VALUE, asyncSupported = true)
public final class SecretValueEndpoint extends HttpServlet {
  private static final long serialVersionUID = 1L;
  private static final int MAX_BODY = 1 << 10;

  private final transient DriverCalls calls;

  @Inject
  public SecretValueEndpoint(DriverCalls calls) {
    this.calls = calls;
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<NodeId> node = AgentEndpoint.caller(request);
    if (node.isEmpty()) {
      Answers.fail(response, 403, AgentEndpoint.NOT_A_NODE);
      return;
    }
    if (!request.getMethod().equals("POST")) {
      Answers.fail(response, 404, "page not found");
      return;
    }
    SecretValue.Wanted key;
    try {
      key =
          EngineJson.log()
              .fromJson(request.getInputStream().readNBytes(MAX_BODY), SecretValue.Wanted.class);
    } catch (MalformedJsonException | IllegalArgumentException e) {
      Answers.fail(response, 400, String.valueOf(e.getMessage()));
      return;
    }
    AsyncAnswer answer = AsyncAnswer.start(request, SecretValue.TOTAL_TIMEOUT.toMillis());
    calls.fetch(
        node.get(),
        key,
        value -> answer.send(out -> Answers.write(out, 200, EngineJson.log().toJsonBytes(value))));
  }
}
