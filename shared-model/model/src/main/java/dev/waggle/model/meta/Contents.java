package dev.waggle.model.meta;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Walks the content of records and collections. The names of types and fields play no part. */
public final class Contents {
  /** What a record's component counts for, beside its text. */
  private static final int FIELD = 10;

  /** The same for an element, a key or a value of a collection. */
  private static final int ELEMENT = 2;

  private static final ClassValue<List<Method>> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          List<Method> accessors =
              Arrays.stream(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
          accessors.forEach(Method::trySetAccessible); // skips the access check on each call
          return accessors;
        }
      };

  private Contents() {}

  /** The size for limits: the length of all texts, and a few characters for each value. */
  public static int size(Object value) {
    int overhead = value instanceof Record ? FIELD : value instanceof Optional ? 0 : ELEMENT;
    return value instanceof String text
        ? text.length()
        : parts(value).mapToInt(part -> overhead + size(part)).sum();
  }

  public static boolean allTexts(Object value, Predicate<String> test) {
    return value instanceof String text
        ? test.test(text)
        : parts(value).allMatch(part -> allTexts(part, test));
  }

  private static Stream<?> parts(Object value) {
    return switch (value) {
      case Record record -> accessors(record).stream().map(one -> component(record, one));
      case Collection<?> all -> all.stream();
      case Map<?, ?> map -> Stream.concat(map.keySet().stream(), map.values().stream());
      case Optional<?> maybe -> maybe.stream();
      default -> Stream.empty();
    };
  }

  /** The accessors of a record's components, in their order. */
  public static List<Method> accessors(Record record) {
    return ACCESSORS.get(record.getClass());
  }

  public static Object component(Record record, Method accessor) {
    try {
      return accessor.invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + accessor, e);
    }
  }
}
