package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Deploys that overlap, as those of two pipelines. Each answers for the services that it has
 * changed, until another changes one of those.
 */
public record Overlap(Stack stack) {
  /**
   * Returns the stack as if that revision were the newest, and had left out what later ones have
   * changed. Empty if it was overtaken. Only read the result: its revisions are not those stored.
   */
  public Optional<Stack> asOf(long number) {
    if (number == stack.newestNumber()) {
      return Optional.of(stack);
    }
    StackRevision followed =
        stack.state().stackRevisions().get(StackRevision.key(stack.name(), number)).orElse(null);
    if (followed == null) {
      return Optional.empty();
    }
    Draft view = new Draft(stack.state());
    List<StackRevision> later =
        stack.revisions().reversed().stream().filter(one -> one.number() > number).toList();
    later.forEach(view::remove);
    List<String> own = RolloutScope.of(new Stack(view.state(), stack.name())).released();
    if (own.isEmpty()) {
      return Optional.empty();
    }
    Set<String> others = new TreeSet<>(followed.leftOver());
    for (StackRevision next : later) {
      others.addAll(differing(followed, next));
      if (own.stream().anyMatch(others::contains)) {
        return Optional.empty();
      }
    }
    view.put(followed.withLeftOver(List.copyOf(others)));
    return Optional.of(new Stack(view.state(), stack.name()));
  }

  /** Whether the revision has changed services, and only some of these. */
  public boolean changedOnly(long number, Collection<String> services) {
    List<StackRevision> pair =
        stack.revisions().stream().filter(one -> one.number() <= number).limit(2).toList();
    List<String> changed = pair.size() < 2 ? List.of() : differing(pair.getLast(), pair.getFirst());
    return !changed.isEmpty() && services.containsAll(changed);
  }

  private static List<String> differing(StackRevision earlier, StackRevision later) {
    return Stream.of(earlier, later)
        .flatMap(one -> one.content().services().stream())
        .map(ServiceSpec::nameOrEmpty)
        .distinct()
        .filter(name -> RolloutScope.differ(earlier.specOf(name), later.specOf(name)))
        .toList();
  }
}
