package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Scalar;
import dev.waggle.compose.keys.Section;
import dev.waggle.compose.tree.Node;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Expands the short syntax of a port, mount, secret or config to its long syntax. */
final class ShortForms {
  /** The limit on a mount's options. Any further ones are read as one unknown option. */
  static final int MAX_OPTIONS = 30;

  private static final Pattern PORT =
      Pattern.compile(
          "(?:(?:(\\[[\\p{XDigit}:.]+]|[\\p{XDigit}:.]*):)?([\\d-]*):)?([\\d-]+)(?:/(\\w*))?");

  /** A single letter before a colon is a Windows drive, as in Docker's tools. */
  private static final String PATH = "((?:\\p{L}:)?+[^:]++)";

  private static final Pattern MOUNT = Pattern.compile(PATH + "(?::" + PATH + "(?::([^:]+))?)?");
  private static final Pattern SITE = Pattern.compile("([^:]+):(\\d{1,9})");

  private ShortForms() {}

  static String expectedSyntax(Section section) {
    return switch (section) {
      case PORT -> "[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL], such as 8080:80";
      case MOUNT -> "[SOURCE:]TARGET[:OPTIONS] without an empty part, such as data:/data:ro";
      case SITE ->
          "HOST:PORT, such as shop.example.com:8000, with the port that the container listens on and without https://";
      default -> "a mapping: write each key on its own line, with a space after the colon";
    };
  }

  /** Returns the long form, or the node itself if it is not a short form. */
  static Node expand(Node text, Section section, ValueReader reader) {
    return switch (section) {
      case PORT -> port(text);
      case MOUNT -> mount(text, reader);
      case SECRET_REFERENCE, CONFIG_REFERENCE ->
          set(text.empty(Node.Kind.MAP), "source", text.raw());
      case SITE -> site(text);
      default -> text;
    };
  }

  private static Node port(Node text) {
    Matcher parts = PORT.matcher(text.text());
    if (text.text().length() > Scalar.MAX_NAME_LENGTH || !parts.matches()) {
      return text;
    }
    Node port = set(text.empty(Node.Kind.MAP), "mode", "ingress");
    set(port, "host_ip", parts.group(1));
    set(port, "published", parts.group(2));
    set(port, "target", parts.group(3));
    return set(port, "protocol", Objects.requireNonNullElse(parts.group(4), "tcp"));
  }

  private static Node site(Node text) {
    Matcher parts = SITE.matcher(text.raw());
    return parts.matches()
        ? set(set(text.empty(Node.Kind.MAP), "host", parts.group(1)), "port", parts.group(2))
        : text;
  }

  private static Node mount(Node text, ValueReader reader) {
    Matcher parts = MOUNT.matcher(text.raw());
    if (!parts.matches()) {
      return text;
    }
    String source = parts.group(2) == null ? "" : parts.group(1);
    boolean isPath = source.matches("(?s)([./~]|\\\\\\\\|.:).*");
    Node mount = set(text.empty(Node.Kind.MAP), "type", isPath ? "bind" : "volume");
    set(mount, "source", source);
    set(mount, "target", parts.group(source.isEmpty() ? 1 : 2));
    for (String option : Objects.requireNonNullElse(parts.group(3), "").split(",", MAX_OPTIONS)) {
      switch (option) {
        // The consistency means nothing on Linux.
        case "", "cached", "delegated", "consistent" -> {}
        case "ro", "rw" -> set(mount, "read_only", String.valueOf(option.equals("ro")));
        case "nocopy" -> mount.put("volume", set(text.empty(Node.Kind.MAP), option, "true"));
        case "private", "rprivate", "shared", "rshared", "slave", "rslave" ->
            mount.put("bind", set(text.empty(Node.Kind.MAP), "propagation", option));
        case "z", "Z" -> reader.noteSelinux(text, "z and Z have");
        default ->
            reader.notes().warning(text, "an unknown option has no effect: use ro, rw or nocopy");
      }
    }
    return mount;
  }

  private static Node set(Node mapping, String key, @Nullable String text) {
    if (text != null) {
      mapping.put(key, mapping.withText(text));
    }
    return mapping;
  }
}
