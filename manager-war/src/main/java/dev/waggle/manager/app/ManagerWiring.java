package dev.waggle.manager.app;

import dev.waggle.manager.adapter.agentlink.DriverCalls;
import dev.waggle.manager.adapter.agentlink.Prober;
import dev.waggle.manager.adapter.gate.GateFilter;
import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.rest.EngineHeaders;
import dev.waggle.manager.adapter.security.Roots;
import dev.waggle.manager.app.manager.Forecasts;
import dev.waggle.manager.app.manager.RequestProposals;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.manager.core.commands.session.ConsoleLogins;
import dev.waggle.manager.core.commands.session.Requester;
import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.membership.backup.BackupService;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.membership.cluster.ClientIssuer;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.MachineProbe;
import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.manager.core.membership.cluster.RootMaker;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.history.HistoryReader;
import dev.waggle.manager.core.reading.monitor.Monitor;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.protocol.Headers;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpServletRequest;
import java.time.InstantSource;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * The composition root: starts the node with the application and hands its parts to the resources.
 */
@ApplicationScoped
public class ManagerWiring {
  private volatile Optional<Deployment> deployment = Optional.empty();

  /** Starts the node before the agent application, which relies on its data directory lock. */
  void start(@Observes @Initialized(ApplicationScoped.class) ServletContext servlets) {
    deployment =
        Optional.of(StartUp.orExit(() -> Deployment.start(ConfigProvider.getConfig(), servlets)));
  }

  /** Stops the node. PreDestroy is too late, because the class loader is closed by then. */
  void stop(@Observes @BeforeDestroyed(ApplicationScoped.class) Object context) {
    Optional<Deployment> running = deployment;
    deployment = Optional.empty();
    running.ifPresent(Deployment::close);
  }

  private ManagerNode node() {
    return deployment
        .map(Deployment::node)
        .orElseThrow(() -> new IllegalStateException("the node has not started"));
  }

  /** The server requests this bean before the node has started. */
  @Produces
  @Singleton
  Monitor monitor() {
    return new NodeMonitor(this::node);
  }

  @Produces
  @Singleton
  SwarmMembership membership() {
    return node().lifecycle();
  }

  /** Request-scoped, because it holds the request's id, its caller and its count of writes. */
  @Produces
  @RequestScoped
  Proposals proposals(HttpServletRequest request) {
    return new RequestProposals(
        node().current(),
        new RequestProposals.Facts(
            Optional.ofNullable(request.getHeader(Headers.REQUEST)),
            actor(request).map(node()::qualifyActor),
            session(request),
            origin(request, Caller.Key.class).map(Caller.Key::scope),
            "stale".equalsIgnoreCase(request.getHeader(Headers.READ))),
        index -> request.setAttribute(EngineHeaders.READ_INDEX, index));
  }

  @Produces
  @RequestScoped
  ConsoleLogins consoleLogins(HttpServletRequest request) {
    return node()
        .console(
            new Requester(actor(request).map(node()::qualifyActor).orElse(""), session(request)));
  }

  private static Optional<ConsoleSessionId> session(HttpServletRequest request) {
    return origin(request, Caller.ConsoleUser.class).map(Caller.ConsoleUser::session);
  }

  private static <T extends Caller> Optional<T> origin(HttpServletRequest request, Class<T> kind) {
    return Optional.ofNullable(request.getHeader(Headers.CALLER))
        .flatMap(Caller::parse)
        .map(caller -> caller.onBehalfOf(request.getHeader(Headers.FORWARDED_FOR)))
        .filter(kind::isInstance)
        .map(kind::cast);
  }

  private static Optional<String> actor(HttpServletRequest request) {
    return request.getAttribute(GateFilter.ACTOR) instanceof String actor
        ? Optional.of(actor)
        : Optional.empty();
  }

  @Produces
  @Singleton
  HistoryReader history() {
    return node().history();
  }

  @Produces
  @Singleton
  ViewSource views() {
    return node().views();
  }

  @Produces
  @Singleton
  ImageFiles imageFiles() {
    return node().imageFiles();
  }

  @Produces
  @Singleton
  DataCleaner dataCleaner() {
    return node().cleaner();
  }

  @Produces
  @Singleton
  SiteSource sites() {
    return node().sites();
  }

  @Produces
  @Singleton
  NodeDisks nodeDisks() {
    return node().disks();
  }

  @Produces
  @Singleton
  ManagerView managerView() {
    return node().current();
  }

  @Produces
  @Singleton
  Forecaster forecaster() {
    return new Forecasts(node().current());
  }

  @Produces
  @Singleton
  AgentDispatch agentDispatch() {
    return node().current();
  }

  @Produces
  @Singleton
  DriverCalls driverCalls() {
    return new DriverCalls(node().current(), node().host().secretDrivers());
  }

  @Produces
  @Singleton
  MachineProbe machineProbe() {
    return Prober::probeAll;
  }

  @Produces
  @Singleton
  Admission admission() {
    return node().admission();
  }

  @Produces
  @Singleton
  RootMaker rootMaker() {
    return new Roots(InstantSource.system(), node().externalCa().signer());
  }

  @Produces
  @Singleton
  BackupService backupService() {
    return node().backups();
  }

  @Produces
  @Singleton
  ClientIssuer clientIssuer() {
    return node().clients();
  }

  @Produces
  @Singleton
  HostEngine hostEngine() {
    return node().host();
  }
}
