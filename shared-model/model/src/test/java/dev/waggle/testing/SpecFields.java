package dev.waggle.testing;

import dev.waggle.json.EngineJson;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The rows of {@link SpecFieldTable}: for each field two requests that differ only in it. */
public final class SpecFields {
  /** The minimal request of each kind. */
  public static final Map<Class<? extends Record>, String> ROOTS =
      Map.of(
          ServiceSpec.class,
          "{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'a'}}}",
          NetworkCreateRequest.class,
          "{'Name':'net'}",
          NodeSpec.class,
          "{'Role':'worker','Availability':'active'}",
          SecretSpec.class,
          "{'Name':'s','Data':'e3suVGFzay5TbG90fX0='}",
          ConfigSpec.class,
          "{'Name':'c','Data':'e3suVGFzay5TbG90fX0='}",
          ClusterSpec.class,
          "{'Orchestration':{'TaskHistoryRetentionLimit':5}}");

  private SpecFields() {}

  /** The effect of setting a field. */
  public enum Fate {
    /** It changes the request to the engine, or the container's files. */
    ENGINE,
    /** It changes a decision of the managers. */
    DECISION,
    WARNING,
    REFUSAL,
    /** A name or a label: clients read it back. */
    SHOWN
  }

  /** One field, and the JSON of a request without and with its value. */
  public record Row(
      Class<? extends Record> root, String path, Fate fate, String without, String with) {
    @Override
    public String toString() {
      return root.getSimpleName() + " " + path;
    }
  }

  public static Stream<Row> of(Fate fate) {
    return all().stream().filter(row -> row.fate() == fate);
  }

  public static List<Row> all() {
    List<Row> rows = new ArrayList<>();
    String[] section = {};
    for (String line : SpecFieldTable.TEXT.lines().filter(text -> !text.isBlank()).toList()) {
      if (line.startsWith("= ")) {
        section = (line.substring(2) + " {}").split(" ", -1);
      } else {
        rows.add(row(section, (line + " {}").split(" +", -1)));
      }
    }
    return rows;
  }

  /** Returns the minimal request of that kind plus one value. */
  public static String request(Class<?> root, String path, String value) {
    return EngineJson.api().toJson(merged(parsed(ROOTS.get(root)), nested(path, parsed(value))));
  }

  private static Row row(String[] section, String[] words) {
    Class<? extends Record> root =
        ROOTS.keySet().stream()
            .filter(type -> type.getSimpleName().equals(section[0]))
            .findFirst()
            .orElseThrow();
    String prefix = section[1].equals(".") ? "" : section[1];
    String path = prefix.isEmpty() ? words[0] : prefix + "." + words[0];
    Object context = nested(prefix, merged(parsed(section[2]), parsed(words[3])));
    Object without = merged(parsed(ROOTS.get(root)), context);
    return new Row(
        root,
        path,
        Fate.valueOf(words[1].toUpperCase(Locale.ROOT)),
        EngineJson.api().toJson(without),
        EngineJson.api().toJson(merged(without, nested(path, parsed(words[2])))));
  }

  private static Object parsed(String value) {
    return EngineJson.api()
        .fromJson("{\"v\":" + value.replace('\'', '"') + "}", Map.class)
        .get("v");
  }

  private static Object nested(String path, Object value) {
    if (path.isEmpty()) {
      return value;
    }
    int dot = path.lastIndexOf('.');
    String name = path.substring(dot + 1);
    return nested(
        path.substring(0, Math.max(0, dot)),
        name.endsWith("[]") ? Map.of(name.replace("[]", ""), List.of(value)) : Map.of(name, value));
  }

  /** Merges two JSON values. For one-element lists it merges the elements. */
  private static Object merged(Object base, Object more) {
    if (base instanceof Map<?, ?> one && more instanceof Map<?, ?> other) {
      Map<Object, Object> all = new TreeMap<>(one);
      other.forEach((key, value) -> all.merge(key, value, SpecFields::merged));
      return all;
    }
    return base instanceof List<?> one && more instanceof List<?> other && one.size() == 1
        ? List.of(merged(one.getFirst(), other.getFirst()))
        : more;
  }
}
