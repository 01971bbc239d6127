package dev.waggle.manager.core.state;

import dev.waggle.model.meta.Version;
import dev.waggle.model.object.StoredObject;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Typed access to the table of one {@link ObjectKind}, which documents the components. */
record TableType<K extends Comparable<K>, T extends StoredObject>(
    Class<T> type,
    Function<? super T, K> id,
    Function<String, K> idOf,
    BiFunction<T, Version, T> withVersion) {

  Optional<StoredObject> find(Table<?, ?> table, String key) {
    return typed(table).get(idOf.apply(key)).map(StoredObject.class::cast);
  }

  /** Finds the stored object with the same id, without parsing the id from text. */
  Optional<StoredObject> current(Table<?, ?> table, StoredObject object) {
    return typed(table).get(id.apply(type.cast(object))).map(StoredObject.class::cast);
  }

  /** Puts {@code after} under the key of {@code object}, or removes that key if it is empty. */
  Table<K, T> changed(Table<?, ?> table, StoredObject object, Optional<StoredObject> after) {
    return typed(table).changed(id.apply(type.cast(object)), after.map(type::cast));
  }

  StoredObject withVersion(StoredObject object, Version version) {
    return withVersion.apply(type.cast(object), version);
  }

  @SuppressWarnings("unchecked")
  private Table<K, T> typed(Table<?, ?> table) {
    return (Table<K, T>) table;
  }
}
