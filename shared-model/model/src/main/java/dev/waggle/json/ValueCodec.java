package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;

/** Encodes a single-value record, such as an id, as the value that it wraps. */
final class ValueCodec implements Codec {
  private final Class<?> type;
  private final Codec inner;
  private final Method accessor;
  private final Constructor<?> constructor;

  ValueCodec(Class<?> type, Codec inner) {
    this.type = type;
    this.inner = inner;
    this.accessor = type.getRecordComponents()[0].getAccessor();
    this.accessor.setAccessible(true);
    this.constructor = Reflection.constructor(type);
  }

  Codec inner() {
    return inner;
  }

  Object unwrap(Object value) {
    return Reflection.get(accessor, value);
  }

  @Override
  public void write(Object value, JsonGenerator out) throws IOException {
    inner.write(unwrap(value), out);
  }

  @Override
  public Object read(JsonParser in) throws IOException {
    return Reflection.make(constructor, inner.read(in));
  }

  @Override
  public Object absent() {
    throw new MalformedJsonException("invalid JSON: a " + type.getSimpleName() + " is missing");
  }

  @Override
  public String goType() {
    return inner.goType();
  }
}
