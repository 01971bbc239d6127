package dev.waggle.protocol.network;

import dev.waggle.model.meta.Contents;
import dev.waggle.model.spec.network.PortProtocol;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A hash of a row's entire content, equal on all machines. It walks record components, so new
 * fields are included automatically. {@link Object#hashCode} has too few bits, and that of an enum
 * differs between processes. The values are part of the protocol, so each scalar type has a fixed
 * text.
 */
final class RowHash {
  private static final long PRIME = 0x100000001b3L;

  /**
   * Marks a list that counts only if it is not empty, so that adding it to a row changes no hash.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.METHOD)
  @interface Added {}

  private RowHash() {}

  static long of(Object value) {
    return mix(
        switch (value) {
          case String text -> text(text);
          case Record record -> record(record);
          case List<?> list -> list(list);
          case Map<?, ?> map -> map(map);
          case Optional<?> maybe -> maybe.isPresent() ? of(maybe.get()) : 0;
          case Integer number -> text(Integer.toString(number));
          case Long number -> text(Long.toString(number));
          case Boolean flag -> text(flag ? "true" : "false");
          case Instant time -> text(DateTimeFormatter.ISO_INSTANT.format(time));
          case MemberRow.TrafficState state -> text(state.apiName());
          case PortProtocol protocol -> text(protocol.apiName().toUpperCase(Locale.ROOT));
          default -> throw new IllegalArgumentException("no hash for " + value.getClass());
        });
  }

  private static long record(Record record) {
    long hash = 1;
    for (Method accessor : Contents.accessors(record)) {
      Object component = Contents.component(record, accessor);
      if (!List.of().equals(component) || !accessor.isAnnotationPresent(Added.class)) {
        hash = mix(hash + of(component));
      }
    }
    return hash;
  }

  private static long list(List<?> list) {
    long hash = 1;
    for (Object element : list) {
      hash = mix(hash + of(element));
    }
    return hash;
  }

  private static long map(Map<?, ?> map) {
    return 1
        + map.entrySet().stream()
            .mapToLong(entry -> mix(mix(of(entry.getKey())) + of(entry.getValue())))
            .sum();
  }

  private static long text(String text) {
    long hash = 1;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * PRIME + 1;
    }
    return hash;
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = value + 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
