package dev.waggle.model.spec.volume;

import java.util.Arrays;
import java.util.Optional;

/** Kind of a mount. */
public enum MountType {
  BIND("bind"),
  VOLUME("volume"),
  TMPFS("tmpfs"),
  NPIPE("npipe"),
  CLUSTER("cluster"),
  IMAGE("image");

  private final String apiName;

  MountType(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<MountType> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
