package dev.waggle.model.spec.network;

import java.util.Arrays;
import java.util.Optional;

/** Protocol of a published port. */
public enum PortProtocol {
  TCP("tcp"),
  UDP("udp"),
  SCTP("sctp");

  private final String apiName;

  PortProtocol(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }

  public static Optional<PortProtocol> fromApi(String word) {
    return Arrays.stream(values()).filter(v -> v.apiName.equalsIgnoreCase(word)).findFirst();
  }
}
