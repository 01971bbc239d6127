package dev.waggle.manager.core.rules.text;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.service.ServiceMode;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The fields in which two specs differ. It walks the records, so a new field needs no line here.
 * Values are hidden unless they are numbers, or one of the texts that the history shows, too. A
 * list or a map differs as a whole: nothing in it is named.
 */
public final class SpecDifference {
  public static final String REPLICAS = "Replicas";
  static final String IMAGE = "Image";
  public static final String RESTART = "Restart";
  public static final String AVAILABILITY = "Availability";

  /** Short field names, by API path. Only these fields may show text values. */
  private static final Map<String, String> WELL_KNOWN =
      Map.of(
          "Mode.Replicated.Replicas", REPLICAS,
          "TaskTemplate.ContainerSpec.Image", IMAGE,
          "TaskTemplate.ForceUpdate", RESTART,
          "Availability", AVAILABILITY,
          "Role", "Role");

  private final UnaryOperator<String> apiName;
  private final List<Field> fields = new ArrayList<>();

  /** A field that differs. Both values are empty if they are hidden. */
  public record Field(String name, Optional<String> from, Optional<String> to) {}

  private SpecDifference(UnaryOperator<String> apiName) {
    this.apiName = apiName;
  }

  /**
   * Returns the differing fields, in the order of the spec.
   *
   * @param apiName the API's name of a record component
   */
  public static List<Field> of(Object before, Object after, UnaryOperator<String> apiName) {
    SpecDifference difference = new SpecDifference(apiName);
    difference.compare("", Optional.of(before), Optional.of(after));
    return difference.fields;
  }

  private void compare(String path, Optional<?> before, Optional<?> after) {
    if (before.equals(after)) {
      return;
    }
    Object sample = before.isPresent() ? before.get() : after.orElseThrow();
    boolean sameType = after.stream().allMatch(other -> other.getClass() == sample.getClass());
    if (sample instanceof Extra) {
      if (!before
          .map(Object.class::cast)
          .orElse(Extra.NONE)
          .equals(after.map(Object.class::cast).orElse(Extra.NONE))) {
        fields.add(new Field(childPath(path, "*"), Optional.empty(), Optional.empty()));
      }
    } else if (sample instanceof Record && sameType) {
      String prefix =
          sample instanceof ServiceMode ? childPath(path, sample.getClass().getSimpleName()) : path;
      for (RecordComponent component : sample.getClass().getRecordComponents()) {
        compare(
            component.getType() == Extra.class
                ? prefix
                : childPath(prefix, apiName.apply(component.getName())),
            before.flatMap(owner -> read(component, owner)),
            after.flatMap(owner -> read(component, owner)));
      }
    } else {
      String name = WELL_KNOWN.getOrDefault(path, path);
      boolean isNumber = sample instanceof Number || sample instanceof Duration;
      boolean isShown = !name.equals(RESTART) && (isNumber || WELL_KNOWN.containsKey(path));
      fields.add(
          new Field(
              name,
              isShown ? before.map(SpecDifference::text) : Optional.empty(),
              isShown ? after.map(SpecDifference::text) : Optional.empty()));
    }
  }

  private static String childPath(String path, String name) {
    return path.isEmpty() ? name : path + "." + name;
  }

  private static Optional<?> read(RecordComponent component, Object owner) {
    try {
      Object value = component.getAccessor().invoke(owner);
      return value instanceof Optional<?> optional ? optional : Optional.ofNullable(value);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("a spec with a part that is not public: " + component, e);
    }
  }

  /** A duration as {@code docker} takes it: 1m30s. */
  private static String text(Object value) {
    return value instanceof Duration time
        ? time.toString().substring("PT".length()).toLowerCase(Locale.ROOT)
        : value.toString();
  }
}
