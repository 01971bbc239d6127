package dev.waggle.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.function.Function;

/** How the keys of a map are written: strings, ids, enums or numbers. */
record KeyCodec(Function<Object, String> write, Function<String, Object> read) {
  static KeyCodec of(Class<?> type) {
    if (type == String.class) {
      return new KeyCodec(k -> (String) k, k -> k);
    }
    if (type == Long.class) {
      return new KeyCodec(Object::toString, KeyCodec::number);
    }
    if (type.isEnum()) {
      EnumCodec words = new EnumCodec(type);
      return new KeyCodec(words::nameOf, words::constantOf);
    }
    if (type.isRecord() && type.getRecordComponents()[0].getType() == String.class) {
      Method accessor = type.getRecordComponents()[0].getAccessor();
      Constructor<?> constructor = Reflection.constructor(type);
      accessor.setAccessible(true);
      return new KeyCodec(
          k -> (String) Reflection.get(accessor, k), k -> Reflection.make(constructor, k));
    }
    throw new IllegalArgumentException("no form for keys of " + type.getName());
  }

  private static Object number(String text) {
    try {
      return Long.valueOf(text);
    } catch (NumberFormatException _) {
      throw new MalformedJsonException("invalid JSON: not a number: \"" + text + "\"");
    }
  }
}
