package dev.waggle.json;

import dev.waggle.model.spec.Payload;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The schemas (OpenAPI 3.0) of what {@link EngineJson#api} reads and writes, derived from the
 * codec's serializers ({@link Codec}). Not thread-safe.
 */
public final class ApiSchemas {
  private static final Map<Class<?>, Map<String, Object>> SCALARS =
      Map.of(
          String.class, Map.of("type", "string"),
          Boolean.class, Map.of("type", "boolean"),
          Integer.class, Map.of("type", "integer", "format", "int32"),
          Double.class, Map.of("type", "number"),
          Duration.class,
              Map.of("type", "integer", "format", "int64", "description", "Nanoseconds."),
          Instant.class, Map.of("type", "string", "format", "date-time"),
          Payload.class, Map.of("type", "string", "format", "byte"),
          byte[].class, Map.of("type", "string", "format", "byte"),
          Map.class, Map.of("type", "object"));

  private static final Map<String, String> RELEASED_NAMES =
      Map.of(
          "EpochStatus",
          "ManagerLife",
          "RaftMembership",
          "RaftSeat",
          "LiveStatus",
          "ShownStatus",
          "LiveStatusAnswer",
          "ShownAnswer");

  private final Map<String, Class<?>> typesByName = new HashMap<>();
  private final Map<String, Object> schemas = new TreeMap<>();
  private final boolean answersOnly;

  /** Creates schemas for requests and answers. No field is required: absent reads as empty. */
  public ApiSchemas() {
    this(false);
  }

  private ApiSchemas(boolean answersOnly) {
    this.answersOnly = answersOnly;
  }

  /** Creates schemas for answers, which require the fields that the codec always writes. */
  public static ApiSchemas ofAnswers() {
    return new ApiSchemas(true);
  }

  /**
   * The schema of a type; that of a record is a reference into {@link #components}.
   *
   * @throws IllegalArgumentException if there is no codec for it, or two records share a name
   */
  public Map<String, Object> of(Type type) {
    return of(type, "");
  }

  /** The schemas that were referenced so far, by name. */
  public Map<String, Object> components() {
    return new TreeMap<>(schemas);
  }

  private Map<String, Object> of(Type type, String component) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      Map<String, Object> inner = of(arguments[arguments.length - 1], component);
      if (generic.getRawType().equals(Optional.class)) {
        return inner;
      }
      return generic.getRawType().equals(List.class)
          ? Map.of("type", "array", "items", inner)
          : Map.of("type", "object", "additionalProperties", inner);
    }
    Class<?> boxed = MethodType.methodType((Class<?>) type).wrap().returnType();
    if (boxed == Long.class || boxed == OptionalLong.class) {
      return Map.of("type", "integer", "format", FieldNames.numberType(component));
    }
    Map<String, Object> scalar = SCALARS.get(boxed);
    return scalar != null ? scalar : composed(boxed, Codecs.API.of(boxed));
  }

  private Map<String, Object> composed(Class<?> type, Codec codec) {
    if (codec instanceof ValueCodec) {
      return of(type.getRecordComponents()[0].getGenericType());
    }
    if (codec instanceof EnumCodec words) {
      return Map.of(
          "type", "string", "enum", Stream.of(type.getEnumConstants()).map(words::nameOf).toList());
    }
    Class<?> outer = type.getEnclosingClass();
    String name = (outer == null ? "" : name(outer)) + name(type);
    Class<?> owner = typesByName.putIfAbsent(name, type);
    if (owner == null) {
      schemas.put(
          name, codec instanceof RecordCodec record ? object(record) : union((UnionCodec) codec));
    } else if (owner != type) {
      throw new IllegalArgumentException("one name for " + owner + " and " + type);
    }
    return Map.of("$ref", "#/components/schemas/" + name);
  }

  private Map<String, Object> object(RecordCodec record) {
    Map<String, Object> properties = new LinkedHashMap<>();
    for (Field field : record.namedFields()) {
      Map<String, Object> schema = of(field.type(), field.component());
      properties.put(field.name(), field.isNullWhenAbsent() ? orNull(schema) : schema);
    }
    List<String> required =
        record.namedFields().stream().filter(Field::isAlwaysWritten).map(Field::name).toList();
    return answersOnly && !required.isEmpty()
        ? Map.of("type", "object", "properties", properties, "required", required)
        : Map.of("type", "object", "properties", properties);
  }

  /** A {@code $ref} allows no sibling keys, so a nullable reference is inlined. */
  private Map<String, Object> orNull(Map<String, Object> schema) {
    Map<?, ?> resolved =
        schema.get("$ref") instanceof String to
                && schemas.get(to.substring(to.lastIndexOf('/') + 1)) instanceof Map<?, ?> target
            ? target
            : schema;
    Map<String, Object> nullable = new TreeMap<>(Map.of("nullable", true));
    resolved.forEach((key, value) -> nullable.put(key.toString(), value));
    return nullable;
  }

  private Map<String, Object> union(UnionCodec union) {
    Map<String, Object> kinds = new LinkedHashMap<>();
    union.kinds().forEach(kind -> kinds.put(kind.getSimpleName(), of(kind)));
    return Map.of("type", "object", "properties", kinds, "maxProperties", 1);
  }

  /** Clients generate classes from these names, so a renamed record keeps its released one. */
  private static String name(Class<?> type) {
    return RELEASED_NAMES.getOrDefault(type.getSimpleName(), type.getSimpleName());
  }
}
