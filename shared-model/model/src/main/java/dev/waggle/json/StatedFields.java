package dev.waggle.json;

import dev.waggle.model.meta.Extra;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The fields of a record that a client has set, by their paths in the API, such as {@code
 * TaskTemplate.ContainerSpec.Mounts.Source}. Clients written in Go send every field that they know,
 * so zero, false and empty count as unset.
 */
public final class StatedFields {
  private static final Set<Object> ZEROS =
      Set.of("", false, 0L, 0.0, Duration.ZERO, Map.of(), List.of());
  private static final Set<String> ZERO_TEXTS = Set.of("\"\"", "false", "0", "{}", "[]");

  private final SortedSet<String> known = new TreeSet<>();
  private final SortedSet<String> unknown = new TreeSet<>();

  private StatedFields() {}

  public static StatedFields of(Record sent) {
    StatedFields fields = new StatedFields();
    fields.visitRecord("", sent);
    return fields;
  }

  public SortedSet<String> known() {
    return new TreeSet<>(known);
  }

  /** The set fields that this version does not know, and keeps as {@link Extra}. */
  public SortedSet<String> unknown() {
    return new TreeSet<>(unknown);
  }

  private void visitRecord(String prefix, Object record) {
    RecordCodec codec = (RecordCodec) Codecs.API.of(record.getClass());
    for (Field field : codec.fields()) {
      Object value = field.get(record);
      if (value instanceof Extra extra) {
        extra.fields().entrySet().stream()
            .filter(one -> !ZERO_TEXTS.contains(one.getValue()))
            .forEach(one -> unknown.add(prefix + one.getKey()));
      } else if (!Optional.empty().equals(value)) {
        visit(prefix + field.name(), value);
      }
    }
  }

  private void visit(String path, Object value) {
    if (value instanceof Optional<?> optional) {
      optional.ifPresent(inner -> visit(path, inner));
    } else if (value instanceof List<?> list) {
      list.forEach(element -> visit(path, element));
    } else if (value instanceof Record && value.getClass().isMemberClass()) {
      // A variant of a union counts as set even if it has no fields.
      String kind = path + "." + value.getClass().getSimpleName();
      known.add(kind);
      visitRecord(kind + ".", value);
    } else if (value instanceof Record) {
      visitRecord(path + ".", value);
    } else if (!ZEROS.contains(value)) {
      known.add(path);
    }
  }
}
