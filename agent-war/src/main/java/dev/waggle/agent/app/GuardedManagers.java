package dev.waggle.agent.app;

import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.ManagerFailure;
import dev.waggle.agent.adapter.managerlink.Standby;
import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.SecretValue;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.microprofile.faulttolerance.Bulkhead;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;

/**
 * The managers behind time limits. There is no breaker: it would count what one manager does
 * against all of them, and {@code ManagerSession} goes on to the next one by itself. The stream of
 * assignments has no limit on its length; its silence is watched where it is read.
 */
@ApplicationScoped
public class GuardedManagers implements ManagerClient {
  private static final long OPEN_MILLIS = 8_000 + SessionStepper.LONGEST_LEEWAY_MILLIS;
  private static final long BEAT_MILLIS = 5_000;
  private static final long REPORT_MILLIS = 12_000 + SessionStepper.LONGEST_LEEWAY_MILLIS;

  /** One of the session, its last word, and those of earlier ones that get no answer. */
  private static final int REPORTS = 8;

  private volatile Optional<ManagerClient> managers = Optional.empty();
  private volatile Optional<Standby> standby = Optional.empty();

  /** Sets how they are reached from now on; what is under way goes on as it began. */
  public void use(ManagerClient reached) {
    managers = Optional.of(reached);
  }

  /** Drops the client: the JDK's has threads for as long as it is reachable. */
  public void forget() {
    managers = Optional.empty();
    standby = Optional.empty();
  }

  /** Sets who takes their calls, which outlast a change of the certificate. */
  public void takeCalls(Standby by) {
    standby = Optional.of(by);
  }

  @Override
  public void standBy(List<ManagerAddress> callers) {
    standby.ifPresent(by -> by.keep(callers));
  }

  @Override
  public void allow(Duration leeway) {
    managers.ifPresent(reached -> reached.allow(leeway));
  }

  @Override
  public void ended(Session session) {
    managers.ifPresent(reached -> reached.ended(session));
  }

  private ManagerClient managers() {
    return managers.orElseThrow(() -> new ManagerFailure.Unreachable("no certificate yet", null));
  }

  @Override
  @Timeout(OPEN_MILLIS)
  public ManagerMessage.SessionStarted open(LeaderRoute route, AgentMessage.Hello hello) {
    return managers().open(route, hello);
  }

  @Override
  public SecretValue secretValue(LeaderRoute route, SecretValue.Wanted wanted) {
    return managers().secretValue(route, wanted);
  }

  @Override
  public void assignments(Session session, Consumer<ManagerMessage> sink) {
    managers().assignments(session, sink);
  }

  /** No {@code @Timeout}: Payara scans its libraries on each such call. The request has its own. */
  @Override
  @Retry(
      maxRetries = 1,
      delay = 50,
      jitter = 0,
      retryOn = ManagerFailure.Unreachable.class,
      maxDuration = BEAT_MILLIS)
  public void heartbeat(Session session, AgentMessage.Heartbeat beat) {
    managers().heartbeat(session, beat);
  }

  @Override
  @Timeout(REPORT_MILLIS)
  @Bulkhead(REPORTS)
  public void report(Session session, AgentMessage.Statuses statuses) {
    managers().report(session, statuses);
  }
}
