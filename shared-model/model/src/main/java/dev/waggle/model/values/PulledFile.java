package dev.waggle.model.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.spec.Payload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * A checkout's file, merged with the stack's values.
 *
 * @param content empty if the file is missing, and stays so
 * @param digests for the checkout's record
 * @param edits the checkout's own changes, which stay
 * @param withheld what differs, and must not be written
 * @param byKey the written values that a stack's key has set
 * @param losesData whether it replaces something that the stack may never have had
 */
public record PulledFile(
    Optional<Payload> content,
    Map<String, String> digests,
    List<ValueKey> edits,
    List<ValueKey> withheld,
    List<ValueKey> byKey,
    boolean losesData) {

  /**
   * Merges the files of one checkout.
   *
   * @param base the checkout's record
   * @param isWithheld is asked for each variable of the Compose files, with the stack's value
   */
  public record Merge(
      ValueSheet sheet,
      Map<String, Map<String, String>> base,
      BiPredicate<String, Optional<StackValue>> isWithheld) {

    /**
     * @param asked what the checkout reads the file for
     * @param isMain whether it gets the variables that have no line
     */
    public PulledFile of(String path, FileRole asked, boolean isMain, Optional<Payload> old) {
      FileRole role = asked == FileRole.SECRET ? sheet.role(path).orElse(asked) : asked;
      Optional<EnvText> text =
          role == FileRole.SECRET ? Optional.empty() : old.flatMap(role::parse);
      Map<String, Payload> mine = new HashMap<>();
      text.ifPresent(
          lines -> lines.values().forEach((name, one) -> mine.put(name, StackValue.content(one))));
      old.filter(bytes -> role == FileRole.SECRET && bytes.size() > 0)
          .ifPresent(bytes -> mine.put("", bytes));
      // As for a deploy, an empty file is a lacking one.
      Optional<Map<String, String>> known =
          mine.isEmpty() ? Optional.empty() : Optional.ofNullable(base.get(path));
      Map<String, StackValue> theirs = theirs(path, role, isMain, mine.keySet());
      Set<String> names = new TreeSet<>(mine.keySet());
      names.addAll(theirs.keySet());

      Map<String, Payload> merged = new TreeMap<>(mine);
      Map<String, String> digests = new TreeMap<>();
      List<ValueKey> edits = new ArrayList<>();
      List<ValueKey> withheld = new ArrayList<>();
      List<ValueKey> byKey = new ArrayList<>();
      boolean losesData = role != FileRole.SECRET && old.isPresent() && text.isEmpty();
      for (String name : names) {
        ValueKey key = new ValueKey(path, name);
        Optional<StackValue> value = Optional.ofNullable(theirs.get(name));
        String own = sheet.digest(key, Optional.ofNullable(mine.get(name)));
        String last = known.map(all -> all.getOrDefault(name, ValueSheet.ABSENT)).orElse(own);
        String next = sheet.digestOf(value);
        if (own.equals(next)) {
          digests.put(name, next);
        } else if (!own.equals(last) && isOwnEdit(key, own, last, value)) {
          digests.put(name, next);
          edits.add(key);
        } else if (role == FileRole.VARIABLES && isWithheld.test(name, value)) {
          digests.put(name, own); // an old copy, which no deploy takes
          withheld.add(key);
        } else {
          digests.put(name, next);
          merged.compute(name, (_, _) -> value.map(StackValue::content).orElse(null));
          value.filter(StackValue::byKey).ifPresent(_ -> byKey.add(key));
          losesData |=
              mine.containsKey(name)
                  && (known.isEmpty()
                      || !own.equals(last)
                      || sheet.pendingDigest(key).equals(Optional.of(own)));
        }
      }
      digests.values().removeIf(ValueSheet.ABSENT::equals);
      Optional<Payload> content =
          role == FileRole.SECRET
              ? Optional.ofNullable(merged.get("")).or(() -> old)
              : render(path, role, old, merged);
      return new PulledFile(content, digests, edits, withheld, byKey, losesData);
    }

    /** An edit of a value that the checkout's failed release has brought counts, too. */
    private boolean isOwnEdit(ValueKey key, String own, String last, Optional<StackValue> value) {
      String effective = sheet.digestOf(value);
      boolean hasSetShell =
          value.filter(one -> one.key().isShell()).isPresent()
              && effective.equals(base.getOrDefault("", Map.of()).get(key.name()));
      ThreeWay comparison =
          new ThreeWay(
              own,
              sheet.digestOf(sheet.get(key)),
              effective,
              sheet.pendingDigest(key),
              Optional.of(last),
              Optional.empty(),
              false,
              hasSetShell,
              false);
      return comparison.isOwnEdit() || comparison.hasSentPending();
    }

    /** What is in force: a variable from a shell takes the place of its line. */
    private Map<String, StackValue> theirs(
        String path, FileRole role, boolean isMain, Set<String> mine) {
      Map<String, StackValue> theirs = new HashMap<>();
      sheet.all().stream()
          .filter(value -> value.key().file().equals(path))
          .forEach(value -> theirs.put(value.key().name(), value));
      for (StackValue value : sheet.all()) {
        String name = value.key().name();
        boolean isNew = mine.contains(name) || (isMain && sheet.variableLine(name).isEmpty());
        if (role == FileRole.VARIABLES
            && isPortable(value.key())
            && (theirs.containsKey(name) || (isNew && value.content().size() > 0))) {
          theirs.put(name, value);
        }
      }
      return theirs;
    }

    /** The file keeps its comments and order. A new one gets those of the stack's. */
    private Optional<Payload> render(
        String path, FileRole role, Optional<Payload> old, Map<String, Payload> merged) {
      Map<String, String> lines = new TreeMap<>();
      merged.forEach((name, value) -> lines.put(name, new String(value.bytes(), UTF_8)));
      Optional<Payload> form =
          old.filter(bytes -> bytes.size() > 0 && role.parse(bytes).isPresent())
              .or(() -> sheet.file(path));
      EnvText text =
          form.flatMap(role::parse).orElseGet(() -> new EnvText("", role == FileRole.RAW_LINES));
      return text.values().equals(lines)
          ? form.or(() -> old)
          : Optional.of(StackValue.content(text.with(lines)));
    }
  }

  /**
   * Whether it is a variable from a shell that means the same on each machine, and is no choice.
   */
  public static boolean isPortable(ValueKey key) {
    return key.isShell()
        && !ValueKey.isAmbient(key.name())
        && !key.name().startsWith("COMPOSE_")
        && key.name().matches(EnvText.NAME);
  }
}
