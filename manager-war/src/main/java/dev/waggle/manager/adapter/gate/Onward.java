package dev.waggle.manager.adapter.gate;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.decision.RejectedException;
import java.util.concurrent.CompletionException;

/**
 * What becomes of a request after the gate has looked at the networks or the container that it
 * names.
 */
sealed interface Onward {
  /** The gate answers it. */
  record Answered(DockerAnswer answer) implements Onward {}

  /** The engine gets it, with this target and body. */
  record ToEngine(String target, byte[] body) implements Onward {}

  /** The leader gets it, with this target. */
  record ToLeader(String target) implements Onward {}

  /** The engine of another node gets it. */
  record ToNode(Target.Container target) implements Onward {}

  static Onward json(Object value) {
    return new Answered(new DockerAnswer(200, EngineJson.api().toJson(value) + "\n"));
  }

  /** Ends the chain of steps that it is thrown in; the client gets its answer. */
  final class Stop extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient DockerAnswer answer;

    Stop(DockerAnswer answer) {
      super(answer.body(), null, false, false);
      this.answer = answer;
    }

    Stop(int status, String message) {
      this(DockerAnswer.error(status, message));
    }

    DockerAnswer answer() {
      return answer;
    }

    static Stop notFound(String network) {
      return new Stop(404, "network " + network + " not found");
    }
  }

  /** The answer to a request whose chain of steps has failed. */
  static Onward failed(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof Stop stop) {
      return new Answered(stop.answer);
    }
    return new Answered(
        cause instanceof RejectedException badFilter
            ? DockerAnswer.error(400, badFilter.rejection().message())
            : DockerAnswer.error(
                500, "cannot read the answer of this node's engine or manager: " + cause));
  }
}
