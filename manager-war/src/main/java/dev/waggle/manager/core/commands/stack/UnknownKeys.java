package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.OwnKeys;
import java.nio.charset.StandardCharsets;

/**
 * Refuses an {@code x-waggle-} key that this version does not know: a newer one may promise what
 * would not happen. The loader only warns, since it cannot tell whether the stack runs with the
 * key.
 */
public record UnknownKeys(Stack stack) {

  public Note judge(Note note) {
    String key = note.key().substring(note.key().lastIndexOf('.') + 1);
    return note.level() == Note.Level.WARNING && OwnKeys.isUnknown(key) && !isDeployed(key)
        ? note.withMessage(Note.Level.ERROR, note.text())
        : note;
  }

  private boolean isDeployed(String key) {
    return stack.revisions().stream()
        .flatMap(revision -> revision.source().stream())
        .flatMap(kept -> kept.source().files().values().stream())
        .anyMatch(file -> new String(file.bytes(), StandardCharsets.UTF_8).contains(key));
  }
}
