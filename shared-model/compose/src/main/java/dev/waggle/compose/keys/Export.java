package dev.waggle.compose.keys;

import java.util.Optional;

/**
 * How the export writes a key.
 *
 * @param path the dotted path in the API's object of the section; {@code .} is the object itself,
 *     and a key with an empty path is not exported
 * @param omitted the text of the default value, which is left out
 */
public record Export(String path, Format format, Optional<String> omitted) {
  static final Export NONE = new Export("", Format.BY_TYPE, Optional.empty());

  /** Each format but the first has its own code in {@code ComposeWriter}. */
  public enum Format {
    BY_TYPE,
    IMAGE_AS_WRITTEN,
    OWN_LABELS,
    HOST_LINES,
    ULIMITS_BY_NAME,
    SERVICE_MODE,
    REPLICAS,
    MOUNT_SOURCE,
    RECURSION,
    SECRET_NAME,
    CONFIG_NAME,
    MOUNTS,
    ATTACHMENTS,
    PORT_NAME
  }
}
