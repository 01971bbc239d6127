package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.meta.Words;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Note;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.RevisedValue;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValueUse;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says what a {@link ValueMerge} has done and refused. It never quotes a value. */
final class MergeReport {
  private static final int MAX_NOTES = 20;

  private final Stack stack;
  private final ValueSheet sheet;
  private final DeployRequest request;
  private final Map<ValueKey, String> sources = new HashMap<>();
  private final Set<ValueKey> unknown = new HashSet<>();
  private final Set<String> keptFiles = new TreeSet<>();
  private final Map<ValueKey, Optional<StackValue>> behind = new TreeMap<>();
  private final List<Note> notes = new ArrayList<>();

  MergeReport(Stack stack, ValueSheet sheet, DeployRequest request) {
    this.stack = stack;
    this.sheet = sheet;
    this.request = request;
  }

  void given(ValueKey key, String source) {
    sources.put(key, source);
  }

  /** Who settles a pending value need not know it, or the one that stays. */
  void ordered(ValueKey key, Assignment.Verb verb) {
    given(key, verb == Assignment.Verb.ACCEPT ? "that was pending" : "by this command");
    if (verb != Assignment.Verb.SET) {
      unknown.add(key);
    }
  }

  void keptFile(String path) {
    keptFiles.add(path);
  }

  void behind(ValueKey key, Optional<StackValue> theirs) {
    behind.put(key, theirs);
  }

  void blank(ValueKey key) {
    error(
        "%s is empty, as CI makes a missing secret, and would replace the stack's value. To keep that, take it out. To empty it, add --empty %s"
            .formatted(place(key), word(key)));
  }

  void conflict(ValueKey key, Optional<StackValue> theirs) {
    error(
        "%s would undo a change: %s. Take the stack's with \"%s\"%s, or give yours with \"%s\""
            .formatted(
                place(key),
                change(theirs),
                command("pull"),
                key.isShell() ? " and take it out of the shell" : "",
                command("set " + word(key))));
  }

  MergedValues withoutFiles(boolean isKey) {
    warn(
        "stack %s has no deployed files, so its values apply from its next \"waggle stack deploy\""
            .formatted(stack.name()));
    ValueUpdate update = ValueUpdate.of(sheet, key -> sources.getOrDefault(key, ""), isKey);
    return new MergedValues(
        update,
        List.copyOf(notes),
        new ValueUses(sheet, Map.of(), List.of()),
        Set.of(),
        Optional.empty());
  }

  MergedValues finish(
      ValueUses uses, boolean isKey, Optional<Map<String, Map<String, String>>> record) {
    noteOldCopies(uses);
    request.set().orElse(List.of()).stream()
        .filter(one -> one.verb() == Assignment.Verb.DISCARD)
        .forEach(one ->
            add(Note.info(Printable.line("this forgets the pending value of " + one.name()))));
    noteNoEffect(uses);
    for (String path : sheet.unwritableFiles()) {
      error(
          "%s cannot hold these values, as its service reads it: write each as NAME=VALUE on one line"
              .formatted(path));
    }
    pendingNotes(sheet).forEach(notes::add);
    ValueUpdate update =
        ValueUpdate.of(sheet, key -> sources.getOrDefault(key, ""), isKey)
            .naming(kept(uses), unused(uses));
    Set<ValueKey> given = new HashSet<>(sources.keySet());
    given.removeAll(unknown);
    return new MergedValues(update, List.copyOf(notes), uses, given, record);
  }

  private List<String> kept(ValueUses uses) {
    Set<String> kept = new LinkedHashSet<>();
    sheet.all().stream()
        .map(StackValue::key)
        .filter(key -> !sources.containsKey(key) && !uses.of(key).isEmpty())
        .filter(key -> !(key.isShell() && ValueKey.isAmbient(key.name())))
        .forEach(key -> kept.add(key.shortName()));
    keptFiles.stream()
        .filter(path ->
            !sheet.files().contains(path)
                && request.keep().contains(new Input(Input.Kind.FILE, path)))
        .forEach(kept::add);
    return List.copyOf(kept);
  }

  private void noteOldCopies(ValueUses uses) {
    behind.forEach((key, theirs) -> {
      // The client has built with what it has.
      if (request.images().isPresent()
          && uses.of(theirs.map(StackValue::key).orElse(key)).contains(ValueUse.BUILD)) {
        error(
            "%s is an old copy, and a build uses it: %s. Run \"%s\" first"
                .formatted(place(key), change(theirs), command("pull")));
      } else {
        warn(
            "%s is an old copy, and is not used: %s. Take the stack's with \"%s\", or give yours with \"%s\""
                .formatted(
                    place(key), change(theirs), command("pull"), command("set " + word(key))));
      }
    });
  }

  private List<String> unused(ValueUses uses) {
    return sheet.changes().stream()
        .map(RevisedValue::key)
        .filter(key ->
            sheet.get(key).isPresent()
                && uses.of(key).isEmpty()
                && !key.name().startsWith("COMPOSE_"))
        .map(ValueKey::label)
        .toList();
  }

  private void noteNoEffect(ValueUses uses) {
    // Most env files have lines for other programs, so the plan only lists those.
    List<String> unused = unused(uses);
    if (!unused.isEmpty() && request.set().isPresent()) {
      warn(
          "%s: stored, but no deployed service uses %s. For another file, write FILE:NAME for a line, or ./FILE for a secret"
              .formatted(Words.names(unused), Words.form(unused.size(), "it", "them")));
    }
    // As under Compose, a shell's variable never overrides a line of an env_file.
    for (StackValue line : sheet.all()) {
      ValueKey key = line.key();
      String inShell = request.variables().get(key.name());
      if (inShell != null
          && !key.isShell()
          && !ValueKey.isAmbient(key.name())
          && !inShell.equals(line.literal())
          && !line.template().equals(EnvText.BARE)
          && !EnvText.references(line.template()).contains(key.name())
          && uses.uses().containsKey(new Input(Input.Kind.FILE, key.file()))) {
        warn(
            "%s of the shell does not reach the services that read %s, which has another value. To change that, run \"%s\""
                .formatted(key.name(), key.file(), command("set " + word(key))));
      }
    }
  }

  static Stream<Note> pendingNotes(ValueSheet sheet) {
    if (sheet.pending().isEmpty()) {
      return Stream.empty();
    }
    List<String> names =
        sheet.pending().keySet().stream().map(ValueKey::shortName).distinct().toList();
    String words =
        sheet.pending().keySet().stream()
            .map(ValueKey::label)
            .map(ShellWord::quoted)
            .collect(Collectors.joining(" "));
    String option = sheet.base().option();
    return Stream.of(
        Note.warning(
                Printable.line(
                    "pending since a failed release, and not in force: %s. Use that with \"waggle stack env set --pending %s %s\", or forget it with \"waggle stack env unset --pending %2$s %3$s\""
                        .formatted(String.join(", ", names), words, option)))
            .asAdvice());
  }

  private String change(Optional<StackValue> theirs) {
    return theirs
        .filter(value -> !value.by().isEmpty())
        .map(value ->
            "%s has set the stack's value at %s"
                .formatted(
                    Texts.withHostname(stack.state(), value.by()),
                    value.at().truncatedTo(ChronoUnit.SECONDS)))
        .orElse(theirs.isPresent() ? "the stack has another value" : "the stack no longer has it");
  }

  private String place(ValueKey key) {
    String file = Environments.file(key.file(), sheet.environment());
    return key.isWholeFile()
        ? file
        : key.name() + (key.isShell() ? " of the shell" : " in " + file);
  }

  /** The short name, unless that would mean several values. */
  private String word(ValueKey key) {
    boolean isClear =
        sheet.all().stream()
            .map(StackValue::key)
            .allMatch(
                other -> other.isShell() || other.equals(key) || !other.name().equals(key.name()));
    return isClear
                && !key.isWholeFile()
                && (sheet.get(key).isPresent() || sheet.hasVariables(key.file()))
            || key.isShell()
        ? ShellWord.quoted(ValueKey.shell(key.name()).label())
        : ShellWord.quoted(key.label());
  }

  private String command(String verb) {
    return "waggle stack env " + verb + " " + sheet.base().option();
  }

  private void error(String text) {
    add(Note.info("").withMessage(Note.Level.ERROR, Printable.line(text)));
  }

  private void warn(String text) {
    add(Note.warning(Printable.line(text)).asAdvice());
  }

  private void add(Note note) {
    if (notes.stream().filter(old -> old.level() == note.level()).count() < MAX_NOTES) {
      notes.add(note);
    }
  }
}
