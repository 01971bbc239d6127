package dev.waggle.manager.app.membership;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.spec.Availability;
import java.util.Locale;
import java.util.Optional;

/** Parses the availability in a request. The default is active. */
final class NodeAvailability {
  private NodeAvailability() {}

  /**
   * @throws RejectedException 400 {@code invalid Availability: "…"}
   */
  static Availability parse(Optional<String> word) {
    String text = word.orElse("");
    if (text.isEmpty()) {
      return Availability.ACTIVE;
    }
    for (Availability availability : Availability.values()) {
      if (availability.name().equals(text.toUpperCase(Locale.ROOT))) {
        return availability;
      }
    }
    throw RejectedException.badParameter("invalid Availability: \"" + text + "\"");
  }
}
