package dev.waggle.json;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Payload;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The cache of {@link Codec}s for the API or the log, built by reflection on first use. */
final class Codecs {
  /** The API's forms, which omit the managers' bookkeeping. */
  static final Codecs API = new Codecs(false);

  /** The log's forms, which are complete and compact. */
  static final Codecs LOG = new Codecs(true);

  private final boolean log;
  private final Map<Class<?>, Codec> byClass = new ConcurrentHashMap<>();

  private Codecs(boolean log) {
    this.log = log;
  }

  boolean isLog() {
    return log;
  }

  Codec of(Class<?> type) {
    Codec cached = byClass.get(type);
    if (cached != null) {
      return cached;
    }
    Codec created = make(type);
    Codec existing = byClass.putIfAbsent(type, created);
    return existing != null ? existing : created;
  }

  /**
   * The codec of a record component or type argument; {@code name} decides the width of a number.
   */
  Codec of(Type type, String name) {
    if (type instanceof ParameterizedType p) {
      return ofGeneric((Class<?>) p.getRawType(), p.getActualTypeArguments(), name);
    }
    Class<?> raw = (Class<?>) type;
    if (raw == long.class || raw == Long.class) {
      return ScalarCodecs.number(FieldNames.numberType(name));
    }
    if (raw == OptionalLong.class) {
      return new OptionalLongCodec(ScalarCodecs.number(FieldNames.numberType(name)));
    }
    return of(raw);
  }

  private Codec ofGeneric(Class<?> raw, Type[] args, String name) {
    if (raw == Optional.class) {
      return new OptionalCodec(of(args[0], name));
    }
    if (raw == List.class) {
      return new ListCodec(of(args[0], name));
    }
    if (raw == Map.class) {
      return new MapCodec(KeyCodec.of((Class<?>) args[0]), of(args[1], name));
    }
    throw unsupported(raw);
  }

  private Codec make(Class<?> type) {
    Codec scalar = scalar(type);
    if (scalar != null) {
      return scalar;
    }
    if (type.isEnum()) {
      return new EnumCodec(type);
    }
    if (type.isRecord()) {
      RecordComponent[] components = type.getRecordComponents();
      return isValue(components)
          ? new ValueCodec(type, of(components[0].getGenericType(), "value"))
          : new RecordCodec(type, this);
    }
    if (type.isSealed() && type.isInterface()) {
      return new UnionCodec(type, this);
    }
    throw unsupported(type);
  }

  private @Nullable Codec scalar(Class<?> type) {
    if (type == String.class) {
      return ScalarCodecs.TEXT;
    }
    if (type == boolean.class || type == Boolean.class) {
      return ScalarCodecs.BOOL;
    }
    if (type == long.class || type == Long.class) {
      return ScalarCodecs.number("int64");
    }
    if (type == int.class || type == Integer.class) {
      return ScalarCodecs.INT;
    }
    if (type == double.class || type == Double.class) {
      return ScalarCodecs.DOUBLE;
    }
    if (type == Duration.class) {
      return ScalarCodecs.DURATION;
    }
    if (type == Instant.class) {
      return new TimeCodec(log);
    }
    if (type == Payload.class) {
      return new BytesCodec(true);
    }
    if (type == byte[].class) {
      return new BytesCodec(false);
    }
    if (type == Map.class) {
      return new AnyCodec();
    }
    return type == Extra.class ? new ExtraCodec() : null;
  }

  /** A record whose only component is called {@code value} is written as that value. */
  private static boolean isValue(RecordComponent[] components) {
    return components.length == 1 && components[0].getName().equals("value");
  }

  private static IllegalArgumentException unsupported(Class<?> type) {
    return new IllegalArgumentException("no form for " + type.getName());
  }
}
