package dev.waggle.model.policy;

import dev.waggle.model.spec.GenericResource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A value of {@code --device}. In its text {@code {KIND}} stands for a generic resource's name. */
public sealed interface RunDevice {
  Pattern KIND = Pattern.compile("\\{([\\w.-]+)}");
  Pattern CDI = Pattern.compile("[a-zA-Z][\\w.-]*/[a-zA-Z][\\w.-]*=[a-zA-Z0-9][\\w.:-]*");
  Pattern FILE = Pattern.compile("(/[^:{}]+)(?::(/[^:{}]+))?(?::([rwm]{1,3}))?");

  /** A name of the Container Device Interface. */
  record Cdi(String name) implements RunDevice {}

  /** A device file, or a directory of them. */
  record HostFile(String onHost, String inContainer, String permissions) implements RunDevice {}

  /**
   * Parses a device. {@code {KIND}} expands to one device per resource assigned to the task.
   *
   * @throws IllegalArgumentException if no valid device results
   */
  static List<RunDevice> of(String text, List<GenericResource> assigned) {
    String kind = kind(text).orElse(null);
    if (kind == null) {
      return List.of(parse(text));
    }
    List<String> names = names(kind, assigned);
    BadValue.unless(!names.isEmpty(), "the task was given no named generic resource " + kind);
    return names.stream().map(name -> parse(text.replace("{" + kind + "}", name))).toList();
  }

  static List<String> names(String kind, List<GenericResource> resources) {
    return resources.stream()
        .filter(one -> one.resourceKind().equals(kind))
        .flatMap(one ->
            one instanceof GenericResource.NamedResourceSpec named
                ? named.value().stream()
                : Stream.empty())
        .toList();
  }

  static Optional<String> kind(String text) {
    return KIND.matcher(text).results().findFirst().map(found -> found.group(1));
  }

  private static RunDevice parse(String text) {
    if (CDI.matcher(text).matches()) {
      return new Cdi(text);
    }
    Matcher file = FILE.matcher(text);
    BadValue.unless(
        file.matches(),
        "--device takes /HOST/PATH[:/CONTAINER/PATH][:rwm] or a CDI name such as nvidia.com/gpu=0, with one {KIND} at most");
    return new HostFile(
        file.group(1),
        Objects.requireNonNullElse(file.group(2), file.group(1)),
        Objects.requireNonNullElse(file.group(3), "rwm"));
  }
}
