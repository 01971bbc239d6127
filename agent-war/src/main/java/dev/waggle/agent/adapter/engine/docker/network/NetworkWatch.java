package dev.waggle.agent.adapter.engine.docker.network;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventActor;
import com.github.dockerjava.api.model.EventType;
import dev.waggle.agent.adapter.engine.docker.api.ContainerOwners;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EventWatch;
import dev.waggle.model.net.OverlayLabels;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Reports when networks are created or removed, and when standalone containers join or leave. */
public final class NetworkWatch {
  private static final String CONTAINER = "container";

  private final DockerClient engine;
  private final ContainerOwners owners;
  private final AtomicBoolean listening = new AtomicBoolean();
  private volatile Optional<Runnable> listener = Optional.empty();
  private volatile Runnable onBroken = () -> {};
  private volatile Optional<EventWatch> stream = Optional.empty();
  private volatile Set<String> attachable = Set.of();

  public NetworkWatch(DockerClient engine, ContainerOwners owners) {
    this.engine = engine;
    this.owners = owners;
  }

  void setListener(Runnable changed) {
    listener = Optional.of(changed);
  }

  void whenBroken(Runnable callback) {
    onBroken = callback;
  }

  public void requestCheck() {
    listener.ifPresent(Runnable::run);
  }

  /** Updates the set of attachable networks from the engine's current list. */
  void setNetworks(List<EngineNetwork> all) {
    attachable =
        all.stream()
            .filter(network ->
                network.label(OverlayLabels.ATTACHABLE).equals("true")
                    || network.mark().isPresent())
            .map(EngineNetwork::id)
            .collect(Collectors.toSet());
  }

  /** Subscribes to events, if needed. {@code since} covers the time until the stream opens. */
  void subscribe() {
    if (listener.isPresent() && listening.compareAndSet(false, true)) {
      Instant now = Instant.now();
      stream =
          Optional.of(
              engine
                  .eventsCmd()
                  .withSince(
                      String.format(Locale.ROOT, "%d.%09d", now.getEpochSecond(), now.getNano()))
                  .withEventTypeFilter("network", CONTAINER)
                  .withEventFilter("create", "destroy", "connect", "disconnect", "start")
                  .exec(new EventWatch(this::onEvent, this::onStreamBroken)));
    }
  }

  void end() {
    listener = Optional.empty();
    stream.ifPresent(EventWatch::end);
    listening.set(false);
  }

  private void onStreamBroken() {
    listening.set(false);
    onBroken.run();
  }

  private void onEvent(Event event) {
    if (event.getType() == EventType.CONTAINER
        ? startsForeignContainer(event)
        : changesNetwork(event)) {
      requestCheck();
    }
  }

  /**
   * Whether a container other than this node's tasks has started, such as another node's task with
   * a host port. Its connect event would be too early, because it is not yet listed as running.
   */
  private boolean startsForeignContainer(Event event) {
    return "start".equals(event.getAction())
        && Optional.ofNullable(event.getActor())
            .map(EventActor::getId)
            .filter(owners::isKnown)
            .isEmpty();
  }

  private boolean changesNetwork(Event event) {
    Optional<EventActor> network = Optional.ofNullable(event.getActor());
    Optional<String> container = network.map(EventActor::getAttributes).map(a -> a.get(CONTAINER));
    boolean isAttachable = network.map(EventActor::getId).filter(attachable::contains).isPresent();
    return container.isEmpty() || (isAttachable && !owners.isKnown(container.get()));
  }
}
