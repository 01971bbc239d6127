package dev.waggle.model.stack;

import java.util.List;

/**
 * What has run of a revision, where its state would mislead.
 *
 * @param nowhere it has converged while a node was away, and no service that it changes has run
 * @param onNewData the services that have run for long with the mounts and dependencies that it
 *     gave them, although it is not good
 */
public record Runs(boolean nowhere, List<String> onNewData) {
  public static final Runs AS_STATED = new Runs(false, List.of());

  public Runs {
    onNewData = List.copyOf(onNewData);
  }
}
