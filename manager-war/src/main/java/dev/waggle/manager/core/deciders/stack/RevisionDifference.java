package dev.waggle.manager.core.deciders.stack;

import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.RevisionChanges;
import dev.waggle.model.stack.RevisionSummary.Origin;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.stack.StackPlan.Action;
import dev.waggle.model.stack.StackPlan.Change;
import dev.waggle.model.stack.StackPlan.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Derives what each revision of a stack has changed. */
public final class RevisionDifference {
  private static final StackContent NOTHING = new StackContent(List.of(), List.of(), List.of());

  private RevisionDifference() {}

  /**
   * Returns the newest first. The oldest revision is left out, unless it has created the stack.
   *
   * @param details whether to name variables, mounts and other entries that viewers must not see
   */
  public static List<RevisionChanges> of(Stack stack, boolean details) {
    List<StackRevision> all = stack.revisions();
    List<RevisionChanges> found = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      StackRevision revision = all.get(i);
      boolean isOldest = i == all.size() - 1;
      if (!isOldest || (revision.number() == 1 && revision.summary().origin() == Origin.DEPLOY)) {
        StackContent before = isOldest ? NOTHING : all.get(i + 1).content();
        found.add(
            new RevisionChanges(
                revision.number(),
                isOldest ? 0 : all.get(i + 1).number(),
                between(objects(before), objects(revision.content()), details)));
      }
    }
    return found;
  }

  private record Key(String type, String name) {}

  private static Map<Key, Object> objects(StackContent content) {
    Map<Key, Object> all = new LinkedHashMap<>();
    content.services().forEach(spec -> all.put(new Key("service", spec.nameOrEmpty()), spec));
    content
        .payloads()
        .forEach(one -> all.put(new Key(one.secret() ? "secret" : "config", one.name()), one));
    content.networks().forEach(spec -> all.put(new Key("network", spec.nameOrEmpty()), spec));
    return all;
  }

  private static List<Change> between(
      Map<Key, Object> before, Map<Key, Object> after, boolean details) {
    List<Change> changes = new ArrayList<>();
    after.forEach((key, next) -> {
      Object old = before.get(key);
      if (old == null) {
        List<Field> fields = next instanceof ServiceSpec spec ? StackFields.ofNew(spec) : List.of();
        changes.add(new Change(key.type(), key.name(), Action.CREATE, fields));
      } else if (!old.equals(next)) {
        List<Field> fields = List.of();
        if (old instanceof ServiceSpec from && next instanceof ServiceSpec to) {
          fields = details ? StackFields.of(from, to) : StackFields.forViewers(from, to);
        }
        // Two spellings of one spec differ in no field.
        if (!fields.isEmpty() || !(next instanceof ServiceSpec)) {
          changes.add(new Change(key.type(), key.name(), Action.UPDATE, fields));
        }
      }
    });
    before.keySet().stream()
        .filter(key -> !after.containsKey(key))
        .forEach(key -> changes.add(new Change(key.type(), key.name(), Action.REMOVE, List.of())));
    return changes;
  }
}
