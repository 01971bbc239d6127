package dev.waggle.model.validation;

import static dev.waggle.model.validation.Violation.bad;

import dev.waggle.model.meta.Contents;
import dev.waggle.model.spec.cluster.ExternalCa;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** Validates {@code CAConfig.ExternalCAs}. */
final class ExternalCaRules {
  private static final int MAX_CAS = 10;
  private static final int MAX_LENGTH = 16_000;
  private static final int MAX_PORT = 65_535;

  private ExternalCaRules() {}

  static Optional<Violation> check(List<ExternalCa> all) {
    return all.size() > MAX_CAS
        ? Optional.of(bad("a swarm has at most " + MAX_CAS + " external CAs"))
        : all.stream().flatMap(one -> fault(one).stream()).findFirst().map(why -> bad(why));
  }

  private static Optional<String> fault(ExternalCa ca) {
    String protocol = ca.protocol().orElse("");
    if (!protocol.equalsIgnoreCase("cfssl")) {
      return Optional.of("invalid protocol: " + GoText.quoted(protocol));
    }
    if (Contents.size(ca) > MAX_LENGTH) {
      return Optional.of(
          "URL, options and certificate of an external CA have at most "
              + MAX_LENGTH
              + " characters");
    }
    if (ca.caCert().orElse("").contains("PRIVATE KEY")) {
      return Optional.of(
          "the certificate of an external CA is public: remove the private key from it");
    }
    // The message does not quote the URL, because it may hold a password.
    return isUrl(ca.url().orElse(""))
        ? Optional.empty()
        : Optional.of(
            "invalid URL of an external CA: expected https://HOST:PORT/api/v1/cfssl/sign, without a user or password");
  }

  private static boolean isUrl(String text) {
    try {
      URI url = new URI(text);
      return text.matches("(?i)https?://.*")
          && url.getHost() != null
          && url.getUserInfo() == null
          && url.getPort() <= MAX_PORT;
    } catch (URISyntaxException _) {
      return false;
    }
  }
}
