package dev.waggle.manager.core.membership.lifecycle;

import java.lang.System.Logger.Level;
import java.util.Optional;

/** What the {@link NodeStepper} asks of its driver, in order. */
public sealed interface NodeEffect {

  record Publish(LocalStatus status) implements NodeEffect {}

  record Perform(long job, NodeAction action) implements NodeEffect {}

  record Send(long job, NodeQuery<?> query) implements NodeEffect {}

  /** Cancels a query whose answer is no longer needed. */
  record Cancel(long job) implements NodeEffect {}

  record Reply(long client, Optional<RuntimeException> failure) implements NodeEffect {}

  record Log(Level level, String message, Optional<RuntimeException> cause) implements NodeEffect {}
}
