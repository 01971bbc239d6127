package dev.waggle.model.meta;

import java.util.Map;

/**
 * The fields of an object that this version does not know, as canonical JSON by name. They are
 * preserved: the codec writes them back beside the known fields.
 */
public record Extra(Map<String, String> fields) {
  public static final Extra NONE = new Extra(Map.of());

  public Extra {
    fields = Copies.of(fields);
  }

  public boolean isEmpty() {
    return fields.isEmpty();
  }
}
