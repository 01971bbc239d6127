package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.OneOff;
import java.util.Map;
import java.util.Optional;

/**
 * A client whose certificate is for one stack.
 *
 * @param actor its authenticated name, without the person that the history adds
 */
public record StackKey(String stack, String actor) {
  /** Whether a service with these labels is of the stack, or a run of it. */
  public boolean owns(ClusterState state, Map<String, String> labels) {
    return Optional.ofNullable(labels.get(Labels.STACK))
        .or(() -> OneOff.stack(labels))
        .or(() ->
            Optional.ofNullable(labels.get(OneOff.SERVICE))
                .flatMap(state::serviceNamed)
                .flatMap(Service::stack))
        .equals(Optional.of(stack));
  }

  /** Whether this key has made the run. An administrator's may reach more. */
  public boolean hasMade(ClusterState state, Map<String, String> labels) {
    return OneOff.is(labels)
        && !labels.containsKey(Labels.STACK)
        && actor.equals(labels.get(OneOff.BY))
        && owns(state, labels);
  }
}
