package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.json.EngineJson;
import dev.waggle.protocol.network.MemberRow;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A fake runtime. The test can stop it and set the result of its audit. */
final class FakeBridges implements Bridges {
  /** Empty if the audit fails. */
  volatile Optional<Audit> audit = Optional.of(Audit.CLEAN);

  /** A file with the {@link DnsClients}. Without the file this acts as the process runtime. */
  volatile Optional<Path> clients = Optional.empty();

  private final Function<DesiredNetworks, Reconciled> maker;
  private volatile boolean stopped;
  private volatile Runnable broken = () -> {};

  FakeBridges(Function<DesiredNetworks, Reconciled> maker) {
    this.maker = maker;
  }

  void stop() {
    stopped = true;
    broken.run();
  }

  void start() {
    stopped = false;
  }

  boolean isStopped() {
    return stopped;
  }

  @Override
  public Reconciled reconcile(DesiredNetworks desired) {
    if (stopped) {
      throw new NetworkFailure("the engine does not answer");
    }
    return maker.apply(desired);
  }

  @Override
  public List<MemberRow> standaloneContainers(DesiredNetworks desired) {
    return List.of();
  }

  @Override
  public Audit audit(DesiredNetworks desired, Reconciled kept) {
    return audit.orElseThrow(() -> new NetworkFailure("the engine lists no containers"));
  }

  @Override
  public Optional<DnsClients> dnsClients(Reconciled kept) {
    return clients
        .map(HostFiles::read)
        .filter(json -> !json.isEmpty())
        .map(json -> EngineJson.log().fromJson(json, DnsClients.class));
  }

  @Override
  public boolean needsFirewallRules() {
    return true;
  }

  @Override
  public void watch(Runnable changed) {
    // Its networks change only on request.
  }

  @Override
  public void whenWatchBreaks(Runnable told) {
    broken = told;
  }

  @Override
  public void close() {
    // Nothing is open.
  }
}
