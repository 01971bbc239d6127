package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.waggle.model.meta.Extra;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** One component of a record and how it is written. */
final class Field {
  private final String component;
  private final String name;
  private final boolean isExtra;
  private final boolean nullWhenAbsent;
  private final boolean omitWhenZero;
  private final RecordComponent declared;
  private final Method accessor;
  private final Codecs codecs;
  private volatile @Nullable Codec codec;

  Field(Class<?> record, RecordComponent declared, Codecs codecs) {
    this.declared = declared;
    this.codecs = codecs;
    this.component = declared.getName();
    this.name = FieldNames.of(record, component);
    this.isExtra = declared.getType() == Extra.class;
    this.nullWhenAbsent = FieldNames.nullWhenAbsent(record, component);
    this.omitWhenZero = FieldNames.omitWhenZero(record, component);
    this.accessor = declared.getAccessor();
    this.accessor.setAccessible(true);
  }

  String component() {
    return component;
  }

  String name() {
    return name;
  }

  Type type() {
    return declared.getGenericType();
  }

  boolean isNullWhenAbsent() {
    return nullWhenAbsent;
  }

  /** Whether every API response has this field, even if only as null. */
  boolean isAlwaysWritten() {
    boolean optional =
        declared.getType() == Optional.class || declared.getType() == OptionalLong.class;
    return !omitWhenZero && (nullWhenAbsent || !optional);
  }

  boolean isExtra() {
    return isExtra;
  }

  /** The codec is resolved lazily, so that records may contain each other. */
  Codec codec() {
    Codec cached = codec;
    if (cached == null) {
      cached = codecs.of(declared.getGenericType(), component);
      codec = cached;
    }
    return cached;
  }

  Object get(Object record) {
    return Reflection.get(accessor, record);
  }

  void write(Object record, JsonGenerator out, boolean log) throws IOException {
    Object value = get(record);
    if (isOmitted(value, log)) {
      return;
    }
    out.writeFieldName(name);
    codec().write(value, out);
  }

  boolean isOmitted(Object value, boolean log) {
    if (value instanceof Optional<?> o && o.isEmpty()
        || value instanceof OptionalLong n && n.isEmpty()) {
      return log || !nullWhenAbsent;
    }
    if (value instanceof Extra e) {
      return e.isEmpty();
    }
    return !log && omitWhenZero && value.equals(codec().absent());
  }
}
