package dev.waggle.model.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads the labels of one object, and collects their faults. A faulty label counts as absent. */
final class LabelReader {
  static final int MAX_LENGTH = 1_000;

  private final Map<String, String> labels;
  private final List<LabelFault> faults = new ArrayList<>();

  LabelReader(Map<String, String> labels, Label.Owner owner) {
    this.labels = labels;
    labels.keySet().forEach(key -> checkName(key, owner));
  }

  private void checkName(String key, Label.Owner owner) {
    Optional<Label> label = Label.byKey(key);
    if (label.isEmpty()) {
      Label.nearest(key)
          .ifPresent(
              meant -> addFault(key, "it looks like a misspelt " + meant.displayKey(), meant));
    } else if (!label.get().belongsOn(owner)) {
      addFault(key, ownerHint(label.get()), label.get());
    }
  }

  private static String ownerHint(Label label) {
    return switch (label.owner()) {
      case SERVICE, CONTAINER ->
          "it belongs on the service: move it to deploy.labels, or use \"docker service update --label-add\"";
      case NODE -> "it belongs on a node: use \"docker node update --label-add\"";
      case SECRET -> "it belongs on a secret";
      case CONFIG -> "it belongs on a secret or config";
    };
  }

  /**
   * @param parser gets the value without surrounding blanks, and throws {@link BadValue}
   */
  <T> Optional<T> read(Label label, Function<String, T> parser) {
    return read(label.key(), label, parser);
  }

  <T> Optional<T> read(String key, Label label, Function<String, T> parser) {
    String value = labels.get(key);
    if (value == null) {
      return Optional.empty();
    }
    try {
      BadValue.unless(value.length() <= MAX_LENGTH, "it has more than 1,000 characters");
      return Optional.of(parser.apply(value.strip()));
    } catch (BadValue bad) {
      addFault(key, String.valueOf(bad.getMessage()), label);
      return Optional.empty();
    }
  }

  /** Requires the exact value, for labels that older versions compare literally. */
  void requireExact(Label label, String word) {
    if (has(label) && !word.equals(labels.get(label.key()))) {
      addFault(label.key(), "it must have the value " + word, label);
    }
  }

  void forbid(Label label, String reason) {
    if (has(label)) {
      addFault(label.key(), reason, label);
    }
  }

  boolean has(Label label) {
    return labels.containsKey(label.key());
  }

  /** The value in lower case, if it is one of the words. */
  static String oneOf(String value, String... words) {
    String word = value.toLowerCase(Locale.ROOT);
    BadValue.unless(
        List.of(words).contains(word), "it must have the value " + String.join(" or ", words));
    return word;
  }

  /** The bounds are written as the user reads them. */
  static Duration duration(String value, String min, String max) {
    return GoDuration.parse(value)
        .filter(time -> time.compareTo(GoDuration.parse(min).orElseThrow()) >= 0)
        .filter(time -> time.compareTo(GoDuration.parse(max).orElseThrow()) <= 0)
        .orElseThrow(() -> new BadValue("it must be a duration from " + min + " to " + max));
  }

  private void addFault(String key, String reason, Label meant) {
    faults.add(new LabelFault(key, labels.getOrDefault(key, ""), reason, meant));
  }

  List<LabelFault> faults() {
    return List.copyOf(faults);
  }
}
