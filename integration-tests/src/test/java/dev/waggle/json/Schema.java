package dev.waggle.json;

import dev.waggle.model.meta.Extra;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the serialized format of records: each type's fields, union variants ("kinds") or enum
 * values ("words"). Class names only label the types; just those of variants are serialized.
 */
final class Schema {
  /**
   * @param what {@code fields}, {@code kinds} or {@code words}
   * @param parts the type of each part by name: a scalar or the name of another type, with the
   *     prefix {@code list:} or {@code map:} for a collection
   */
  record Type(String what, Map<String, String> parts) {}

  private static final String PACKAGE = "dev.waggle.";

  private final Map<String, Type> types = new TreeMap<>();

  private Schema() {}

  /** Describes all types that are reachable from these roots. */
  static Map<String, Type> of(Collection<Class<?>> roots) {
    Schema schema = new Schema();
    roots.forEach(schema::define);
    return schema.types;
  }

  private static String name(Class<?> type) {
    return type.getName().substring(PACKAGE.length());
  }

  static Class<?> type(String name) {
    try {
      return Class.forName(PACKAGE + name);
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Parses lines of the form {@code NAME fields|kinds|words PART=TYPE...}. */
  static Map<String, Type> parse(Stream<String> lines) {
    return lines
        .map(line -> line.split(" "))
        .collect(
            Collectors.toMap(
                words -> words[0],
                words ->
                    new Type(
                        words[1],
                        Arrays.stream(words)
                            .skip(2)
                            .map(part -> part.split("=", 2))
                            .collect(Collectors.toMap(part -> part[0], part -> part[1])))));
  }

  static String text(Map<String, Type> types) {
    return types.entrySet().stream()
        .map(type -> type.getKey() + " " + type.getValue().what() + parts(type.getValue()) + "\n")
        .collect(Collectors.joining());
  }

  private static String parts(Type type) {
    return type.parts().entrySet().stream()
        .map(part -> " " + part.getKey() + "=" + part.getValue())
        .collect(Collectors.joining());
  }

  private String define(Class<?> type) {
    String name = name(type);
    if (types.containsKey(name)) {
      return name;
    }
    types.put(name, new Type("begun", Map.of()));
    if (type.isEnum()) {
      EnumCodec words = new EnumCodec(type);
      put(name, "words", Stream.of(type.getEnumConstants()), words::nameOf, _ -> "word");
    } else if (type.isSealed()) {
      put(name, "kinds", kinds(type), Class::getSimpleName, this::define);
    } else {
      put(
          name,
          "fields",
          Stream.of(type.getRecordComponents()),
          component -> FieldNames.of(type, component.getName()),
          component -> form(component.getGenericType()));
    }
    return name;
  }

  private <T> void put(
      String name,
      String what,
      Stream<T> parts,
      Function<T, String> partName,
      Function<T, String> form) {
    types.put(name, new Type(what, new TreeMap<>(parts.collect(Collectors.toMap(partName, form)))));
  }

  private static Stream<Class<?>> kinds(Class<?> sealed) {
    return Arrays.stream(sealed.getPermittedSubclasses())
        .flatMap(permitted -> permitted.isSealed() ? kinds(permitted) : Stream.of(permitted));
  }

  private String form(java.lang.reflect.Type type) {
    if (type instanceof ParameterizedType p) {
      java.lang.reflect.Type[] args = p.getActualTypeArguments();
      String inner = form(args[args.length - 1]);
      // An empty Optional is omitted, so it has no format of its own.
      return p.getRawType() == Optional.class
          ? inner
          : (p.getRawType() == List.class ? "list:" : "map:") + inner;
    }
    Class<?> raw = (Class<?>) type;
    if (raw == Extra.class || !raw.isRecord() && !raw.isEnum() && !raw.isSealed()) {
      return scalar(raw);
    }
    RecordComponent[] components =
        raw.isRecord() ? raw.getRecordComponents() : new RecordComponent[0];
    return components.length == 1 && components[0].getName().equals("value")
        ? form(components[0].getGenericType()) // it is written as its value
        : define(raw);
  }

  private static String scalar(Class<?> type) {
    return type == OptionalLong.class
            || type == Long.class
            || type == long.class
            || type == int.class
        ? "number"
        : type.getSimpleName().toLowerCase(Locale.ROOT);
  }
}
