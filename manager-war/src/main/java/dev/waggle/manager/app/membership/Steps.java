package dev.waggle.manager.app.membership;

import dev.waggle.manager.core.membership.lifecycle.Step;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Notified of each completed lifecycle step, on the action thread, before the next begins. */
@FunctionalInterface
public interface Steps {
  public static Steps logged() {
    Logger log = System.getLogger(Steps.class.getName());
    return step -> log.log(Level.DEBUG, "membership: {0}", step);
  }

  void done(Step step);
}
