package dev.waggle.manager.core.commands.stackvalues;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The rules for a stack's values, on plain maps. It uses no code of the product. */
final class ValueRules {
  static final String NONE = "";
  static final String KEY = "key.txt";
  static final String TAG = "TAG";
  static final List<String> LINES = List.of("DEBUG", "MAIL", "PAY");

  enum Situation {
    CHANGED,
    DELETED,
    LACKING,
    OLD_COPY,
    BOTH_CHANGED,
    TAKEN_WITHOUT_RECORD,
    REPLACED_VALUE,
    PENDING,
    PENDING_SENT_AGAIN,
    ACCEPTED,
    DISCARDED,
    PULLED,
    LEFT_OUT,
    ROLLBACK_KEEPS,
    ROLLBACK_UNDOES
  }

  final Map<String, String> stored = new TreeMap<>();
  final Map<String, String> pending = new TreeMap<>();
  private final Set<List<String>> replaced = new HashSet<>();
  private final Set<Situation> reached;

  ValueRules(Set<Situation> reached) {
    this.reached = reached;
  }

  String get(String name) {
    return stored.getOrDefault(name, NONE);
  }

  /** The old values of those that differ now. */
  Map<String, String> changedSince(Map<String, String> before) {
    Map<String, String> old = new TreeMap<>(before);
    stored.keySet().forEach(name -> old.putIfAbsent(name, NONE));
    old.entrySet().removeIf(one -> one.getValue().equals(get(one.getKey())));
    return old;
  }

  void give(String name, String value, boolean isOnPurpose) {
    if (isOnPurpose) {
      replaced.add(List.of(name, get(name)));
    }
    replaced.remove(List.of(name, value));
    pending.remove(name);
    stored.put(name, value);
    stored.remove(name, NONE);
  }

  /** Returns whether it is accepted. {@code sent} is empty without a record. */
  boolean deploy(Map<String, String> given, Map<String, String> sent, boolean isKey) {
    Map<String, String> taken = new TreeMap<>();
    for (Map.Entry<String, String> one : given.entrySet()) {
      String name = one.getKey();
      if (!one.getValue().equals(get(name))) {
        Situation situation = compare(name, one.getValue(), Optional.ofNullable(sent.get(name)));
        reached.add(situation);
        if (situation == Situation.BOTH_CHANGED || situation == Situation.REPLACED_VALUE) {
          return false;
        } else if (situation != Situation.OLD_COPY && situation != Situation.LACKING) {
          taken.put(name, one.getValue());
        }
      }
    }
    // Who takes her failed value back has withdrawn it.
    sent.forEach((name, value) -> {
      if (!value.equals(NONE) && get(name).equals(given.get(name))) {
        pending.remove(name, value);
      }
    });
    taken.forEach((name, value) -> give(name, value, !isKey));
    return true;
  }

  private Situation compare(String name, String mine, Optional<String> base) {
    Optional<String> failed = Optional.ofNullable(pending.get(name)).filter(it -> !it.equals(NONE));
    boolean isLacking = mine.equals(NONE);
    if (failed.equals(Optional.of(mine))) {
      return Situation.PENDING_SENT_AGAIN;
    } else if (base.isEmpty()) {
      return isLacking
          ? Situation.LACKING
          : replaced.contains(List.of(name, mine))
              ? Situation.REPLACED_VALUE
              : Situation.TAKEN_WITHOUT_RECORD;
    } else if (base.get().equals(mine)) {
      return Situation.OLD_COPY;
    } else if (base.get().equals(get(name)) || (base.equals(failed) && !isLacking)) {
      return isLacking ? Situation.DELETED : Situation.CHANGED;
    }
    return Situation.BOTH_CHANGED;
  }

  void failBackTo(Map<String, String> before) {
    changedSince(before)
        .forEach((name, old) -> {
          String brought = get(name);
          give(name, old, false);
          pending.put(name, brought);
          reached.add(Situation.PENDING);
        });
  }

  void settle(String name, boolean isWanted) {
    String value = Objects.requireNonNull(pending.remove(name));
    if (isWanted) {
      give(name, value, true);
    }
    reached.add(isWanted ? Situation.ACCEPTED : Situation.DISCARDED);
  }

  /** {@code undone} has what the newest revision has replaced, if it has changed nothing else. */
  void rollBack(String tag, Map<String, String> undone) {
    undone.forEach((name, old) -> give(name, old, false));
    if (!tag.equals(get(TAG))) {
      give(TAG, tag, false);
    }
    reached.add(undone.isEmpty() ? Situation.ROLLBACK_KEEPS : Situation.ROLLBACK_UNDOES);
  }
}
