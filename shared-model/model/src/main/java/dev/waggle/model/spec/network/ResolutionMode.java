package dev.waggle.model.spec.network;

import java.util.Arrays;
import java.util.Optional;

/** How the name of a service resolves. */
public enum ResolutionMode {
  /** One virtual address. */
  VIP("vip"),
  /** DNS round robin over the tasks' addresses. */
  DNSRR("dnsrr");

  private final String apiName;

  ResolutionMode(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<ResolutionMode> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
