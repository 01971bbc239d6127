package dev.waggle.manager.app.membership;

import dev.waggle.manager.core.membership.lifecycle.Step;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Is told of each step when it is done, on the actions' thread, before the next one begins. */
@FunctionalInterface
public interface Steps {
  /** Tells the log. */
  public static Steps logged() {
    Logger log = System.getLogger(Steps.class.getName());
    return step -> log.log(Level.DEBUG, "membership: {0}", step);
  }

  void done(Step step);
}
