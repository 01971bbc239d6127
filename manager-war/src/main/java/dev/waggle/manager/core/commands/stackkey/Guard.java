package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.model.stack.Input;
import java.util.List;
import java.util.Optional;

/**
 * Says whether a stack's command runs under {@link KeyRule}.
 *
 * @param inherited the values of a key that an administrator's command keeps
 */
public record Guard(Optional<StackKey> key, Evidence evidence, List<Input> inherited) {
  public <R> Command<R> on(Command<R> command) {
    return key.isEmpty() ? command : new KeyRule<>(this, command);
  }
}
