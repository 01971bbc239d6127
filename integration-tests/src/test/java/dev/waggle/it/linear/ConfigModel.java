package dev.waggle.it.linear;

import dev.waggle.it.linear.Request.Kind;
import dev.waggle.it.linear.Response.Outcome;
import dev.waggle.it.linear.Response.Shown;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configs of one group on a single server that does one call at a time. {@code tools/porcupine}
 * and {@code tools/knossos} have the same rules.
 *
 * <p>No write returns its version, and a create of unknown outcome returns no id. So the first read
 * after a write fixes both. Until then no client can know them, and no request matches them.
 */
record ConfigModel(Map<String, Slot> slots) {
  static final ConfigModel EMPTY = new ConfigModel(Map.of());

  /**
   * One name.
   *
   * @param value 0 if there is no such config
   * @param id empty while nobody knows it
   * @param version the highest that was read under this name
   * @param read whether that is the version of the value
   */
  record Slot(long value, String id, long version, boolean read) {
    static final Slot UNUSED = new Slot(0, "", 0, false);

    boolean exists() {
      return value != 0;
    }

    Slot written(long newValue, String newId) {
      return new Slot(newValue, newId, version, false);
    }

    boolean mayShow(Shown shown) {
      return exists()
          && shown.value() == value
          && (id.isEmpty() || id.equals(shown.id()))
          && (read ? shown.version() == version : shown.version() > version);
    }
  }

  /** The state after the call; empty if the server cannot have responded so in this state. */
  Optional<ConfigModel> step(Request request, Response response) {
    Slot slot = slot(request.name());
    Outcome due = due(request, slot);
    if (response.outcome() != due && response.outcome() != Outcome.UNKNOWN) {
      return Optional.empty();
    }
    if (due != Outcome.OK) {
      return Optional.of(this);
    }
    return switch (request.kind()) {
      case CREATE ->
          Optional.of(with(request.name(), slot.written(request.value(), response.id())));
      case UPDATE -> Optional.of(with(request.name(), slot.written(request.value(), slot.id())));
      case REMOVE -> Optional.of(with(request.name(), slot.written(0, "")));
      case READ, LIST -> show(request, response.configs());
    };
  }

  private static Outcome due(Request request, Slot slot) {
    boolean current = slot.read() && slot.version() == request.version();
    return switch (request.kind()) {
      case CREATE -> slot.exists() ? Outcome.EXISTS : Outcome.OK;
      case UPDATE -> !slot.exists() ? Outcome.MISSING : current ? Outcome.OK : Outcome.CONFLICT;
      case REMOVE -> slot.exists() && slot.id().equals(request.id()) ? Outcome.OK : Outcome.MISSING;
      case READ -> slot.exists() ? Outcome.OK : Outcome.MISSING;
      case LIST -> Outcome.OK;
    };
  }

  private Optional<ConfigModel> show(Request request, List<Shown> configs) {
    List<String> due =
        request.kind() == Kind.READ
            ? List.of(request.name())
            : slots.keySet().stream().filter(name -> slot(name).exists()).sorted().toList();
    if (!configs.stream().map(Shown::name).sorted().toList().equals(due)) {
      return Optional.empty();
    }
    ConfigModel next = this;
    for (Shown shown : configs) {
      if (!slot(shown.name()).mayShow(shown)) {
        return Optional.empty();
      }
      next = next.with(shown.name(), new Slot(shown.value(), shown.id(), shown.version(), true));
    }
    return Optional.of(next);
  }

  private Slot slot(String name) {
    return slots.getOrDefault(name, Slot.UNUSED);
  }

  private ConfigModel with(String name, Slot slot) {
    Map<String, Slot> next = new HashMap<>(slots);
    next.put(name, slot);
    return new ConfigModel(Map.copyOf(next));
  }
}
