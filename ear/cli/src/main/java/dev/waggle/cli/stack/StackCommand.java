package dev.waggle.cli.stack;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.Polling;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.policy.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the commands of {@code waggle stack} share: the connection and the exit statuses. */
public abstract class StackCommand extends SwarmCommand {

  /** Accepted and ignored, because scripts written for the docker CLI may pass it. */
  @Option(names = "--", hidden = true)
  boolean separator;

  /** Tests replace it. */
  public Polling polling = Polling.DEFAULT;

  String timeout = "10m";

  protected abstract int run(Invocation call, StackApi api);

  @Override
  public Map<String, String> alternatives() {
    return Map.of(
        "--orchestrator", "leave it out",
        "--skip-interpolation", "write $$ for a dollar sign that is no variable",
        "--context", "set DOCKER_CONTEXT",
        "-H|--host", "set DOCKER_HOST",
        "--tls.*", "set DOCKER_TLS_VERIFY and DOCKER_CERT_PATH");
  }

  @Override
  public int run(Invocation call) {
    Duration limit =
        GoDuration.parse(timeout)
            .filter(time -> !time.isZero() && time.toDays() < 365)
            .orElseThrow(() -> Failure.usage("--timeout needs a duration, like 90s or 10m"));
    Connection connection = target.dockerTarget(call.caller());
    StackApi api = new StackApi(connection, call.terminal(), polling, limit);
    Failure failure;
    try (connection) {
      return run(call, api);
    } catch (Failure e) {
      failure = e;
    } catch (MalformedJsonException e) {
      failure = Failure.of(e);
    } catch (RuntimeException | VirtualMachineError e) {
      // Uncaught, it would exit with 1 ("nothing changed"). Omit the message: it may hold a secret.
      List<StackTraceElement> frames = Stream.of(e.getStackTrace()).limit(5).toList();
      failure = new Failure("internal error: " + e.getClass().getName() + " at " + frames);
    }
    if (failure.status == Exit.REFUSED && api.mayHaveWritten()) {
      call.terminal().printErr(failure.line());
      throw new Failure(
          Exit.UNKNOWN, "the outcome is unknown: see waggle stack history " + api.writtenStack());
    }
    throw failure;
  }

  public abstract static class WithTimeout extends StackCommand {
    @Option(names = "--timeout", paramLabel = "DURATION")
    void timeout(String text) {
      timeout = text;
    }
  }

  public abstract static class WithLogins extends WithTimeout {
    @Mixin public final LoginOption registryAuth = new LoginOption();
  }
}
