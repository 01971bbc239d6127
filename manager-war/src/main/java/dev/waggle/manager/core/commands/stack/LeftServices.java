package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.StackMemory;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the services that have left a stack's files. A deploy removes them, and their data stays.
 */
public final class LeftServices {
  private LeftServices() {}

  /**
   * @param spares whether they are left to a later deploy, as they are by {@code --only}
   */
  public static DesiredStack applyTo(Stack stack, DesiredStack wanted, boolean spares) {
    Set<String> present = new HashSet<>(wanted.inactive());
    wanted.services().forEach(spec -> present.add(spec.nameOrEmpty()));
    List<String> left =
        stack.newest().flatMap(stack::originOf).stream()
            .flatMap(last -> stack.services().stream().filter(one -> isRemovable(last, one)))
            .map(Service::name)
            .filter(name -> !present.contains(name))
            .toList();
    if (left.isEmpty()) {
      return wanted;
    }
    boolean isPartial = wanted.source().filter(KeptSource::isPartial).isPresent();
    return wanted
        .withRemoved(spares || isPartial ? List.of() : left)
        .withMemory(wanted.memory().withToRemove(Optional.of(left)));
  }

  /** A service that no deploy has protected would take its anonymous volumes with it. */
  private static boolean isRemovable(StackRevision last, Service service) {
    StackMemory memory = Stack.memoryOf(last);
    String name = service.name();
    boolean wasInFiles =
        last.specOf(name).isPresent() && !memory.dropped().orElse(List.of()).contains(name);
    return memory.toRemove().orElse(List.of()).contains(name)
        || (wasInFiles && memory.isProtected());
  }
}
