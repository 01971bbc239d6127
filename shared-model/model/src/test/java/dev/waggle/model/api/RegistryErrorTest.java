package dev.waggle.model.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistryErrorTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
DENIED|errors: denied: requested access to the resource is denied unauthorized: authentication required
DENIED|Head "http://r.test/v2/app/manifests/1": no basic auth credentials
DENIED|error parsing HTTP 403 response body: unexpected end of JSON input
DENIED|login attempt to http://r.test/v2/ failed with status: 401 Unauthorized
NOT_FOUND|manifest unknown: manifest unknown
NOT_FOUND|unknown: artifact app:1 not found
UNAVAILABLE|toomanyrequests: You may increase the limit by authenticating and upgrading
UNAVAILABLE|error parsing HTTP 503 response body: authentication backend not found
UNAVAILABLE|dial tcp 192.0.2.1:443: connect: permission denied
UNAVAILABLE|authorization denied by plugin opa
UNAVAILABLE|page not found
UNAVAILABLE|Get "https://r.test/v2/": Forbidden
UNAVAILABLE|failed to do request: Head "https://r.test/v2/app/manifests/1": Forbidden
UNAVAILABLE|Get https://r.test/v2/: Proxy Authentication Required
DENIED|Get "https://r.test/v2/": denied: Forbidden
DENIED|unexpected status from HEAD request to https://r.test/v2/app/manifests/1: 403 Forbidden
""")
  void only_the_registry_can_refuse(RegistryError expected, String message) {
    assertThat(RegistryError.of("r.test/app:1", message)).isEqualTo(expected);
  }
}
