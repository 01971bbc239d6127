package dev.waggle.agent.adapter.engine.docker.api;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventActor;
import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.TaskId;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A listener on an engine's event stream. */
public final class EventWatch extends ResultCallback.Adapter<Event> {
  private static final String START = "start";
  private static final String KILL = "kill";
  private static final String DIE = "die";

  /** The events that can change a task's state without any action by this node. */
  public static final String[] TASK_EVENTS = {
    START, KILL, DIE, "oom", "destroy", "health_status", "pause", "unpause"
  };

  private final Consumer<Event> listener;
  private final Runnable onBroken;
  private final AtomicBoolean mutesOnBroken = new AtomicBoolean();
  private volatile boolean closedByCaller;

  /**
   * Watches the containers of a node.
   *
   * @param starting tasks that the node is starting. A task's next event removes it from the set,
   *     and is ignored if it is the start.
   * @param isKnown whether a container id is a task's; its labels may be copies from an image
   */
  public EventWatch(
      Set<TaskId> starting,
      Predicate<String> isKnown,
      Engine.ChangeListener changes,
      Runnable onBroken) {
    this(event -> notifyTask(event, starting, isKnown, changes), onBroken);
  }

  public EventWatch(Consumer<Event> listener, Runnable onBroken) {
    this.listener = listener;
    this.onBroken = onBroken;
  }

  /** The superclass reopens a closed callback when the response starts, so close it again. */
  @Override
  public void onStart(Closeable stream) {
    super.onStart(stream);
    if (closedByCaller) {
      end();
    }
  }

  @Override
  public void onNext(Event event) {
    listener.accept(event);
  }

  private static void notifyTask(
      Event event, Set<TaskId> starting, Predicate<String> isKnown, Engine.ChangeListener changes) {
    if (event.getActor() != null && event.getActor().getAttributes() != null) {
      Optional.ofNullable(event.getActor().getAttributes().get(ContainerName.TASK_LABEL))
          .filter(Ids::isWellFormed)
          .map(TaskId::new)
          .filter(task -> !starting.remove(task) || !START.equals(event.getAction()))
          .ifPresent(task -> {
            if (KILL.equals(event.getAction())) {
              changes.signalled(task);
            } else {
              exitOf(event)
                  .filter(exit -> isKnown.test(exit.id()))
                  .ifPresentOrElse(exit -> changes.exited(task, exit), () -> changes.accept(task));
            }
          });
    }
  }

  private static Optional<ContainerView> exitOf(Event event) {
    EventActor actor = event.getActor();
    if (actor == null || !DIE.equals(event.getAction())) {
      return Optional.empty();
    }
    return Optional.ofNullable(actor.getAttributes())
        .map(attributes -> attributes.get("exitCode"))
        .filter(code -> code.matches("-?\\d{1,10}"))
        .map(code -> ContainerView.exited(String.valueOf(actor.getId()), Long.parseLong(code)));
  }

  @Override
  public void onError(Throwable thrown) {
    notifyBroken(); // not to super, which would log a stack trace
  }

  @Override
  public void onComplete() {
    super.onComplete();
    notifyBroken();
  }

  public void end() {
    closedByCaller = true;
    mutesOnBroken.set(true);
    try {
      close();
    } catch (IOException e) {
      throw EngineFailure.temporary("closing the engine's event stream: " + e.getMessage(), e);
    }
  }

  private void notifyBroken() {
    if (mutesOnBroken.compareAndSet(false, true)) {
      onBroken.run();
    }
  }
}
