package dev.waggle.cli.stack.values;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.PrivateFile;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.local.Git;
import dev.waggle.cli.stack.checkout.Project;
import dev.waggle.compose.LoadedStack;
import dev.waggle.model.meta.Sha256;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.PulledFile;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueRecord;
import dev.waggle.model.values.ValueSheet;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes a stack's values into a checkout: all files or none, and then its record. */
final class ValuePull {
  private final Project project;
  private final Invocation call;
  private final ValueSheet sheet;
  private final Map<String, Map<String, String>> base;
  private final PullView view;
  private final Map<String, Payload> changed = new TreeMap<>();

  ValuePull(Project project, Invocation call, ValueSheet sheet, Dialect dialect) {
    this.project = project;
    this.call = call;
    this.sheet = sheet;
    base =
        new Checkout(project.records.read(sheet.base().id()), List.of(), false, "")
            .digestsFor(sheet.base());
    view = new PullView(project, call.caller(), sheet, base);
    LoadedStack loaded = view.load(dialect);
    if (loaded.specs().services().isEmpty()
        && loaded.missing().stream().noneMatch(input -> input.kind() == Input.Kind.VARIABLE)) {
      call.terminal().printErr(loaded.notes());
      throw new Failure(
          "nothing was written: correct the error, or run this in the project's directory");
    }
    view.files.forEach((path, file) ->
        file.content()
            .filter(bytes -> !Optional.of(bytes).equals(view.old.get(path)))
            .ifPresent(bytes -> changed.put(path, bytes)));
  }

  boolean changes(String path) {
    return changed.containsKey(path);
  }

  void write() {
    Map<String, Path> saved = new HashMap<>();
    Map<Path, Path> parts = new LinkedHashMap<>();
    Map<Path, Optional<Path>> replaced = new LinkedHashMap<>();
    Map<Path, Path> originals = new HashMap<>();
    String current = "";
    try {
      for (Map.Entry<String, Payload> file : changed.entrySet()) {
        current = file.getKey();
        Path target = view.target(current);
        stage(target, file.getValue(), parts);
        hideFromGit(target, project.environment.file(current));
        Optional<Payload> old = view.old.getOrDefault(current, Optional.empty());
        if (old.isPresent()) {
          stage(target, old.get(), originals);
          if (Objects.requireNonNull(view.files.get(current)).losesData()) {
            saved.put(current, save(target, old.get()));
          }
        }
      }
      for (Map.Entry<Path, Path> part : parts.entrySet()) {
        current = part.getKey().toString();
        Files.move(part.getValue(), part.getKey(), StandardCopyOption.ATOMIC_MOVE);
        replaced.put(part.getKey(), Optional.ofNullable(originals.get(part.getKey())));
      }
    } catch (IOException e) {
      replaced.forEach(this::restore);
      throw Failure.of("nothing was changed: cannot write " + current, e);
    } finally {
      Stream.concat(parts.values().stream(), originals.values().stream())
          .forEach(part -> restore(part, Optional.empty()));
    }
    Map<String, Map<String, String>> digests = new TreeMap<>(base);
    view.files.forEach(
        (path, file) -> file.content().ifPresent(_ -> digests.put(path, file.digests())));
    project.records.write(
        new ValueRecord(sheet.base().id(), sheet.base().serial(), digests), call.terminal());
    report(saved);
  }

  private void hideFromGit(Path target, String shown) throws IOException {
    new Git(call.caller(), Objects.requireNonNull(target.getParent()))
        .ignore(target.getFileName().toString())
        .ifPresent(
            rules -> call.terminal().print("Git now ignores " + shown + ", by " + rules + "."));
  }

  /** Writes the content beside the target, with the target's mode if it exists. */
  private static void stage(Path target, Payload content, Map<Path, Path> parts)
      throws IOException {
    if (parts.containsKey(target)) {
      throw new IOException("the project reads it under two names");
    }
    Files.createDirectories(Objects.requireNonNull(target.getParent()));
    Path part = PrivateFile.partOf(target);
    try (FileChannel channel = PrivateFile.create(part)) {
      parts.put(target, part);
      Channels.newOutputStream(channel).write(content.bytes());
      channel.force(true);
    }
    if (Files.exists(target)) {
      Files.setPosixFilePermissions(part, Files.getPosixFilePermissions(target));
    }
  }

  /** The name has the content's digest, so that no pull replaces what an earlier one has saved. */
  private Path save(Path target, Payload old) throws IOException {
    String digest = Sha256.hex(old.bytes()).substring(0, 12);
    return project.records.store("saved-" + digest + "-" + target.getFileName(), old.bytes());
  }

  /** Puts the original back, or deletes a file that had none. */
  private void restore(Path file, Optional<Path> original) {
    try {
      if (original.isPresent()) {
        Files.move(original.get(), file, StandardCopyOption.ATOMIC_MOVE);
      } else {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      call.terminal().printWarning(Failure.of("cannot take back " + file, e).line());
    }
  }

  private void report(Map<String, Path> saved) {
    Terminal terminal = call.terminal();
    for (String path : changed.keySet()) {
      String shown = project.environment.file(path);
      terminal.print(
          "Wrote %s.%s"
              .formatted(
                  shown, saved.containsKey(path) ? " Yours is saved as " + saved.get(path) : ""));
    }
    if (changed.isEmpty()) {
      terminal.print("No file has changed.");
    }
    name(PulledFile::edits, terminal::print, "Your changes stay, for your next deploy: %s");
    name(PulledFile::byKey, terminal::print, "Set by a stack's key: %s");
    name(
        PulledFile::withheld,
        terminal::printWarning,
        "skipped %s: a stack's key may have changed that, and it may choose files or the stack here. See it with \"waggle stack env get\", and edit the file yourself");
    view.skipped.forEach((path, why) -> terminal.printWarning("skipped " + path + ": " + why));
    List<String> unread = sheet.files().stream().filter(path -> !view.reads(path)).toList();
    if (!unread.isEmpty()) {
      terminal.printWarning(
          "skipped what this project does not read as an env file or a secret: "
              + String.join(", ", unread));
    }
    List<String> homeless =
        sheet.all().stream()
            .map(StackValue::key)
            .filter(key -> PulledFile.isPortable(key) && !view.readsVariables())
            .map(ValueKey::name)
            .toList();
    if (!homeless.isEmpty()) {
      terminal.printWarning(
          "skipped %s: this project reads no file of variables"
              .formatted(String.join(", ", homeless)));
    }
  }

  private void name(Function<PulledFile, List<ValueKey>> part, Consumer<String> out, String text) {
    List<String> labels =
        view.files.values().stream().map(part).flatMap(List::stream).map(ValueKey::label).toList();
    if (!labels.isEmpty()) {
      out.accept(text.formatted(String.join(", ", labels)));
    }
  }
}
