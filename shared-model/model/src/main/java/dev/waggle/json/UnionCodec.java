package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.waggle.model.spec.service.ServiceMode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes a sealed interface as an object whose only key names the implementing record. */
final class UnionCodec implements Codec {
  /** The result of reading an object without a known key. */
  static final Object NONE = new Object();

  private final Class<?> type;
  private final Codecs codecs;
  private final Map<String, Class<?>> byName = new LinkedHashMap<>();

  UnionCodec(Class<?> type, Codecs codecs) {
    this.type = type;
    this.codecs = codecs;
    collect(type);
  }

  private void collect(Class<?> sealed) {
    for (Class<?> permitted : sealed.getPermittedSubclasses()) {
      if (permitted.isSealed()) {
        collect(permitted);
      } else {
        Class<?> duplicate = byName.put(lower(permitted.getSimpleName()), permitted);
        if (duplicate != null) {
          throw new IllegalArgumentException("one name for " + duplicate + " and " + permitted);
        }
      }
    }
  }

  List<Class<?>> kinds() {
    return List.copyOf(byName.values());
  }

  @Override
  public void write(Object value, JsonGenerator out) throws IOException {
    out.writeStartObject(value, 1);
    out.writeFieldName(value.getClass().getSimpleName());
    codecs.of(value.getClass()).write(value, out);
    out.writeEndObject();
  }

  @Override
  public Object read(JsonParser in) throws IOException {
    if (in.currentToken() != JsonToken.START_OBJECT) {
      throw Mismatch.at(in, goType());
    }
    Object found = NONE;
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      JsonToken token = in.nextToken();
      @Nullable Class<?> permitted = byName.get(lower(name));
      if (permitted == null || token == JsonToken.VALUE_NULL) {
        in.skipChildren();
      } else if (found == NONE) {
        found = readOne(in, permitted);
      } else {
        throw new MalformedJsonException(multipleKindsError());
      }
    }
    return found;
  }

  private Object readOne(JsonParser in, Class<?> permitted) throws IOException {
    try {
      return codecs.of(permitted).read(in);
    } catch (Mismatch e) {
      throw e.prependField(GoNames.struct(type), permitted.getSimpleName());
    }
  }

  private String multipleKindsError() {
    return type == ServiceMode.class
        ? "must specify only one service mode"
        : "must specify only one kind of " + type.getSimpleName();
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  @Override
  public Object absent() {
    throw new MalformedJsonException("invalid JSON: a " + type.getSimpleName() + " is missing");
  }

  @Override
  public String goType() {
    return GoNames.type(type);
  }
}
