package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.stack.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects what a key may not do, each at its line of the Compose files. */
final class KeyRefusals {
  private static final int MAX = 20;

  /** The Compose keys of the fields that are not just spelled differently. */
  private static final Map<String, String> KEYS =
      Map.ofEntries(
          Map.entry("Mounts", "volumes tmpfs"),
          Map.entry("Networks", "networks network_mode x-waggle-site container_name"),
          Map.entry("Labels", "privileged devices pid ipc shm_size security_opt deploy"),
          Map.entry("ContainerLabels", "labels"),
          Map.entry("CapabilityAdd", "cap_add"),
          Map.entry("CapabilityDrop", "cap_drop"),
          Map.entry("Privileges", "security_opt"),
          Map.entry("Groups", "group_add"),
          Map.entry("Hosts", "extra_hosts"),
          Map.entry("DNSConfig", "dns dns_search dns_opt"),
          Map.entry("LogDriver", "logging"),
          Map.entry("Placement", "deploy"),
          Map.entry("Resources", "deploy"));

  private final Map<String, Note> places;
  private final boolean isOfKey;
  private final String advice;
  private final List<Note> errors = new ArrayList<>();

  /**
   * @param ofAdministrator the advice for one who keeps a key's values
   */
  KeyRefusals(Map<String, Note> places, Optional<String> ofAdministrator) {
    this.places = places;
    this.isOfKey = ofAdministrator.isEmpty();
    this.advice = ofAdministrator.orElse("An administrator must deploy it once");
  }

  /**
   * @param field as a plan names it, or ""
   */
  void ofService(String service, String field, String why) {
    String[] parts = field.split("\\.", 2);
    String spelled = parts[0].replaceAll("(?<=.)([A-Z])", "_$1").toLowerCase(Locale.ROOT);
    Stream<String> keys = Stream.of(KEYS.getOrDefault(parts[0], spelled).split(" "));
    add(
        Stream.concat(
                Stream.of(TraefikLabels.place(service, parts[parts.length - 1])),
                Stream.concat(keys.map(key -> Note.placeOf(service, key)), Stream.of(service)))
            .map(places::get)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(named("service " + service)),
        why);
  }

  /** For a service whose failure would undo a change of this field. */
  void ofFallback(String service, String field) {
    add(
        places.getOrDefault(service, named("service " + service)),
        "an administrator's change of %s has not run successfully yet, and a failed update would undo it"
            .formatted(field),
        isOfKey ? "Try again when it has, or ask an administrator" : advice);
  }

  void ofObject(String kind, String name, String why) {
    add(places.getOrDefault(Note.placeOf(kind + "s", name), named(kind + " " + name)), why);
  }

  void add(Note place, String why) {
    add(place, why, advice);
  }

  private void add(Note place, String why, String remedy) {
    Note error = place.withMessage(Note.Level.ERROR, Printable.line(why) + ". " + remedy);
    // One line of a site makes several labels.
    if (errors.size() < MAX
        && errors.stream()
            .noneMatch(old -> old.withMessage(Note.Level.INFO, "").equals(blank(place)))) {
      errors.add(error);
    }
  }

  private static Note blank(Note place) {
    return place.withMessage(Note.Level.INFO, "");
  }

  private static Note named(String what) {
    return new Note(Note.Level.INFO, "", 0, Printable.line(what), "");
  }

  void throwIfAny() {
    if (!errors.isEmpty()) {
      throw new RejectedException(List.copyOf(errors));
    }
  }
}
