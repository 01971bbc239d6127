package dev.waggle.model.meta;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** An enum whose constants are sent and stored as their names in lower case. */
public interface ApiNamed {
  String name();

  default String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Ignores the word's case. */
  static <E extends ApiNamed> Optional<E> find(E[] constants, String word) {
    return Arrays.stream(constants).filter(one -> one.name().equalsIgnoreCase(word)).findFirst();
  }
}
