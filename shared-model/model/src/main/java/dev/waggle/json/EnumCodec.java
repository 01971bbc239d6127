package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.waggle.model.meta.OpenEnum;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Constants of an enum by their {@code apiName()}, or their name if there is none. */
final class EnumCodec implements Codec {
  private final Class<?> type;
  private final Object first;
  private final Map<Object, String> names = new HashMap<>();
  private final Map<String, Object> constants = new HashMap<>();

  EnumCodec(Class<?> type) {
    this.type = type;
    Object[] all = type.getEnumConstants();
    this.first = all[0];
    for (Object constant : all) {
      String name = apiNameOf(constant);
      names.put(constant, name);
      constants.put(name.toLowerCase(Locale.ROOT), constant);
    }
  }

  private static String apiNameOf(Object constant) {
    Enum<?> e = (Enum<?>) constant;
    try {
      Method apiName = e.getDeclaringClass().getMethod("apiName");
      apiName.setAccessible(true);
      return (String) apiName.invoke(constant);
    } catch (NoSuchMethodException _) {
      return e.name();
    } catch (ReflectiveOperationException broken) {
      throw new AssertionError(broken);
    }
  }

  String nameOf(Object constant) {
    String name = names.get(constant);
    if (name == null) {
      throw new IllegalArgumentException(constant + " is no " + type.getName());
    }
    return name;
  }

  Object constantOf(String name) {
    @Nullable Object constant = constants.get(name.toLowerCase(Locale.ROOT));
    if (constant == null && first instanceof OpenEnum) {
      return first;
    }
    if (constant == null) {
      throw new MalformedJsonException("invalid " + type.getSimpleName() + ": \"" + name + "\"");
    }
    return constant;
  }

  @Override
  public void write(Object value, JsonGenerator out) throws IOException {
    out.writeString(nameOf(value));
  }

  @Override
  public Object read(JsonParser in) throws IOException {
    if (in.currentToken() != JsonToken.VALUE_STRING) {
      throw Mismatch.at(in, goType());
    }
    return in.getText().isEmpty() ? first : constantOf(in.getText());
  }

  @Override
  public Object absent() {
    return first;
  }

  @Override
  public String goType() {
    return "swarm." + type.getSimpleName();
  }
}
