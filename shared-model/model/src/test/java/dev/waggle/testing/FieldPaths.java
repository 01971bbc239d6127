package dev.waggle.testing;

import dev.waggle.json.ApiSchemas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lists the JSON paths of all fields of a record, as the codec finds them by reflection. */
public final class FieldPaths {
  private final ApiSchemas schemas = new ApiSchemas();
  private final List<String> leaves = new ArrayList<>();
  private final List<String> objects = new ArrayList<>();

  public FieldPaths(Class<? extends Record> root) {
    walk("", schemas.of(root));
  }

  /** Values, lists and maps of values, and records without fields. */
  public List<String> leaves() {
    return leaves;
  }

  /** The records, with the empty path for the root. */
  public List<String> objects() {
    return objects;
  }

  private void walk(String path, Map<?, ?> schema) {
    if (schema.get("$ref") instanceof String name) {
      walk(path, (Map<?, ?>) schemas.components().get(name.replaceFirst(".*/", "")));
    } else if (schema.get("items") instanceof Map<?, ?> items && items.containsKey("$ref")) {
      walk(path + "[]", items);
    } else if (schema.get("properties") instanceof Map<?, ?> fields && !fields.isEmpty()) {
      objects.add(path);
      fields.forEach(
          (name, field) -> walk((path.isEmpty() ? "" : path + ".") + name, (Map<?, ?>) field));
    } else {
      leaves.add(path);
    }
  }
}
