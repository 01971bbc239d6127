package dev.waggle.model.api;

import java.util.Base64;

/** The value of {@code X-Registry-Auth}: JSON, in either alphabet of Base64. */
public final class RegistryAuth {
  private RegistryAuth() {}

  /**
   * The JSON's bytes; none for a blank value.
   *
   * @throws IllegalArgumentException if it is not Base64
   */
  public static byte[] decode(String header) {
    return Base64.getUrlDecoder().decode(header.strip().replace('+', '-').replace('/', '_'));
  }
}
