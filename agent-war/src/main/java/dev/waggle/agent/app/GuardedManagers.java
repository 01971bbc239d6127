package dev.waggle.agent.app;

import dev.waggle.agent.adapter.managerlink.IdleConnections;
import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.ManagerFailure;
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
 * Wraps the manager client in timeouts. It has no circuit breaker, which would count one manager's
 * failures against all; {@code ManagerSession} moves on to the next manager by itself. The
 * assignment stream has only the read timeout that its reader applies.
 */
@ApplicationScoped
public class GuardedManagers implements ManagerClient {
  private static final long OPEN_MILLIS = 8_000 + SessionStepper.LONGEST_LEEWAY_MILLIS;
  private static final long HEARTBEAT_MILLIS = 5_000;
  private static final long REPORT_MILLIS = 12_000 + SessionStepper.LONGEST_LEEWAY_MILLIS;

  /** Room for the current report, the last one at a stop, and hung ones of earlier sessions. */
  private static final int MAX_REPORTS = 8;

  private volatile Optional<ManagerClient> managers = Optional.empty();
  private volatile Optional<IdleConnections> standby = Optional.empty();

  /** Sets the client for later calls. Running calls keep the old one. */
  public void use(ManagerClient client) {
    managers = Optional.of(client);
  }

  /** Drops the client. The JDK's HttpClient keeps its threads until it is garbage collected. */
  public void dropClient() {
    managers = Optional.empty();
    standby = Optional.empty();
  }

  /** Sets the handler of calls from managers. It outlives a change of the certificate. */
  public void setCallHandler(IdleConnections handler) {
    standby = Optional.of(handler);
  }

  @Override
  public void acceptCallsFrom(List<ManagerAddress> callers) {
    standby.ifPresent(handler -> handler.setManagers(callers));
  }

  @Override
  public void extendTimeouts(Duration leeway) {
    managers.ifPresent(client -> client.extendTimeouts(leeway));
  }

  @Override
  public void release(Session session) {
    managers.ifPresent(client -> client.release(session));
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

  /** Relies on the HTTP timeout, because Payara scans its libraries at each {@code @Timeout}. */
  @Override
  @Retry(
      maxRetries = 1,
      delay = 50,
      jitter = 0,
      retryOn = ManagerFailure.Unreachable.class,
      maxDuration = HEARTBEAT_MILLIS)
  public void heartbeat(Session session, AgentMessage.Heartbeat heartbeat) {
    managers().heartbeat(session, heartbeat);
  }

  @Override
  @Timeout(REPORT_MILLIS)
  @Bulkhead(MAX_REPORTS)
  public void report(Session session, AgentMessage.Statuses statuses) {
    managers().report(session, statuses);
  }
}
