package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.waggle.model.meta.AnswerForm;
import dev.waggle.model.meta.Extra;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record as an object. Names match case-insensitively, and an exact match wins. Absent
 * fields are omitted. Unknown fields round-trip through the record's {@link Extra}, if any.
 */
final class RecordCodec implements Codec {
  private static final String BOOKKEEPING = "bookkeeping";

  /**
   * Unknown fields that are dropped. dockerode copies query parameters into the body, and builds
   * its next query from the spec it reads back, so stored values would override its caller's.
   */
  private static final Set<String> QUERY_PARAMETERS =
      Set.of(
          "version",
          "rollback",
          "registryAuthFrom",
          "rotateWorkerToken",
          "rotateManagerToken",
          "rotateManagerUnlockKey");

  private final Class<?> type;
  private final boolean log;
  private final Constructor<?> constructor;
  private final List<Field> fields = new ArrayList<>();
  private final List<Field> writtenFields = new ArrayList<>();
  private final Map<String, Integer> indexByName = new HashMap<>();
  private final Map<String, Integer> indexByLowerName = new HashMap<>();
  private int extra = -1;

  RecordCodec(Class<?> type, Codecs codecs) {
    this.type = type;
    this.log = codecs.isLog();
    this.constructor = Reflection.constructor(type);
    for (RecordComponent component : type.getRecordComponents()) {
      add(new Field(type, component, codecs));
    }
  }

  private void add(Field field) {
    int index = fields.size();
    fields.add(field);
    if (field.isExtra()) {
      extra = index;
    }
    if (!log && field.component().equals(BOOKKEEPING)) {
      return;
    }
    writtenFields.add(field);
    if (!isInlined(field)) {
      indexByName.put(field.name(), index);
      indexByLowerName.put(lower(field.name()), index);
    }
  }

  List<Field> fields() {
    return fields;
  }

  List<Field> namedFields() {
    return writtenFields.stream().filter(field -> !isInlined(field)).toList();
  }

  /** Unknown fields are one nested field in the log, and are inlined in the API. */
  private boolean isInlined(Field field) {
    return !log && field.isExtra();
  }

  @Override
  public void write(Object value, JsonGenerator out) throws IOException {
    Object shown = !log && value instanceof AnswerForm<?> a ? redact(a) : value;
    out.writeStartObject(shown);
    for (Field field : writtenFields) {
      if (isInlined(field)) {
        writeInlined((Extra) field.get(shown), out);
      } else {
        field.write(shown, out, log);
      }
    }
    out.writeEndObject();
  }

  private static Object redact(AnswerForm<?> value) {
    return (Object) value.redacted();
  }

  private static void writeInlined(Extra extra, JsonGenerator out) throws IOException {
    for (Map.Entry<String, String> e : extra.fields().entrySet()) {
      // Version 0.2 stored these query parameters as unknown fields.
      if (!QUERY_PARAMETERS.contains(e.getKey())) {
        out.writeFieldName(e.getKey());
        out.writeRawValue(e.getValue());
      }
    }
  }

  @Override
  public Object read(JsonParser in) throws IOException {
    if (in.currentToken() != JsonToken.START_OBJECT) {
      throw Mismatch.at(in, goType());
    }
    @Nullable Object[] values = new @Nullable Object[fields.size()];
    boolean[] byExactName = new boolean[fields.size()];
    Map<String, String> unknown = new TreeMap<>();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      in.nextToken();
      @Nullable Integer index = indexByName.get(name);
      boolean isExact = index != null;
      index = isExact ? index : indexByLowerName.get(lower(name));
      if (index == null) {
        readUnknown(in, name, unknown);
      } else if (!isExact && byExactName[index]) {
        in.skipChildren();
      } else {
        readKnown(in, index, values);
        byExactName[index] = isExact;
      }
    }
    return make(values, unknown);
  }

  private void readUnknown(JsonParser in, String name, Map<String, String> unknown)
      throws IOException {
    if (extra < 0 || in.currentToken() == JsonToken.VALUE_NULL || QUERY_PARAMETERS.contains(name)) {
      in.skipChildren();
    } else {
      unknown.put(Unicode.repaired(name), ExtraCodec.canonical(in));
    }
  }

  private void readKnown(JsonParser in, int index, @Nullable Object[] values) throws IOException {
    if (in.currentToken() == JsonToken.VALUE_NULL) {
      return;
    }
    Field field = fields.get(index);
    try {
      Object value = field.codec().read(in);
      values[index] = value == UnionCodec.NONE ? null : value;
    } catch (Mismatch e) {
      throw e.prependField(GoNames.struct(type), field.name());
    }
  }

  private Object make(@Nullable Object[] values, Map<String, String> unknown) {
    Object[] all = new Object[values.length];
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      all[i] = value != null ? value : fields.get(i).codec().absent();
    }
    if (!unknown.isEmpty()) {
      Map<String, String> merged = new TreeMap<>(((Extra) all[extra]).fields());
      merged.putAll(unknown);
      all[extra] = new Extra(merged);
    }
    return Reflection.make(constructor, all);
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  @Override
  public Object absent() {
    return make(new @Nullable Object[fields.size()], Map.of());
  }

  @Override
  public String goType() {
    return GoNames.type(type);
  }
}
