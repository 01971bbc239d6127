package dev.waggle.compose.keys;

import dev.waggle.compose.keys.Export.Format;
import java.util.List;
import java.util.Optional;

/**
 * A row of the table: one key, or several that are treated alike. A key with neither a field nor an
 * option of {@code docker run} has its own conversion code.
 *
 * @param advice what to do if the key has no effect or is refused
 * @param field the dotted path in the API's body to which the value is copied, or empty
 * @param runOption the option of {@code docker run} that the key becomes, or empty
 */
public record Key(
    List<String> names,
    KeyType type,
    Effect effect,
    String advice,
    String field,
    String runOption,
    boolean isRequired,
    Export export) {
  /** What the loader does with a key. */
  public enum Effect {
    READ,
    /** Read, except in the dialect {@code docker}. */
    DROPPED_BY_DOCKER,
    NONE,
    REFUSED
  }

  static Key key(String name, KeyType type) {
    return keys(type, name);
  }

  /** Keys whose values are not checked. */
  static Key key(String... names) {
    return keys(KeyType.Special.ANY, names);
  }

  static Key keys(KeyType type, String... names) {
    return new Key(List.of(names), type, Effect.READ, "remove it", "", "", false, Export.NONE);
  }

  /** Adds the keys of a section whose fields the export finds at another path. */
  static Key include(Section section, String path) {
    return keys(section).exportFrom(path);
  }

  /** The loader copies the value to this field, and the export copies it back. */
  Key field(String path) {
    return new Key(names, type, effect, advice, path, runOption, isRequired, export)
        .exportFrom(path);
  }

  /** Only for a key of a service. The order of the rows is that in the service's label. */
  Key runOption(String option) {
    return new Key(names, type, effect, advice, field, option, isRequired, export);
  }

  Key required() {
    return new Key(names, type, effect, advice, field, runOption, true, export);
  }

  Key droppedByDocker() {
    return with(Effect.DROPPED_BY_DOCKER, advice);
  }

  Key noEffect() {
    return noEffect(advice);
  }

  Key noEffect(String remedy) {
    return with(Effect.NONE, remedy);
  }

  Key refused(String remedy) {
    return with(Effect.REFUSED, remedy);
  }

  /** For a key that is read, and whose own code may find that it has no effect. */
  Key advice(String remedy) {
    return with(effect, remedy);
  }

  Key exportFrom(String path) {
    return exportFrom(path, Format.BY_TYPE);
  }

  Key exportFrom(String path, Format format) {
    return with(new Export(path, format, export.omitted()));
  }

  /** The export leaves this value out. */
  Key omitDefault(Object value) {
    return with(new Export(export.path(), export.format(), Optional.of(value.toString())));
  }

  private Key with(Effect other, String remedy) {
    return new Key(names, type, other, remedy, field, runOption, isRequired, export);
  }

  private Key with(Export other) {
    return new Key(names, type, effect, advice, field, runOption, isRequired, other);
  }
}
