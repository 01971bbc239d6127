package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.RevisionText;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.DecodedText;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.RevisedValue;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueRow;
import dev.waggle.model.values.ValueSheet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names what a stack has stored. No public answer of this class holds a value. */
public final class KeptInputs {
  private static final Pattern BUILD_KEY =
      Pattern.compile("(?m)(^|[{,])\\h*[\"']?build[\"']?\\h*:");

  private KeptInputs() {}

  /** Gives an editor the Compose files of a revision. */
  public static RevisionText text(Stack stack, StackRevision revision) {
    KeptSource kept = revision.source().orElse(KeptSource.NONE);
    StackSource source = kept.source();
    return new RevisionText(
        revision.number(),
        revision.summary().dialect(),
        source.compose(),
        source.envFiles(),
        source.profiles(),
        source.directory(),
        kept.composeTexts(),
        names(stack).inputs());
  }

  public static KeptNames names(Stack stack) {
    ValueSheet sheet = new ValueSheet(stack.values());
    Set<Input> inputs = new LinkedHashSet<>();
    sheet.files().stream()
        .filter(path -> sheet.file(path).isPresent())
        .forEach(path -> inputs.add(new Input(Input.Kind.FILE, path)));
    new RevisionValues(stack)
        .supplies().stream()
            .filter(supply -> !supply.secret() && supply.input().kind() == Input.Kind.FILE)
            .forEach(supply -> inputs.add(supply.input()));
    Set<String> watched = new TreeSet<>();
    for (StackValue value : sheet.all()) {
      ValueKey key = value.key();
      if (key.isShell() || sheet.hasVariables(key.file())) {
        inputs.add(new Input(Input.Kind.VARIABLE, key.name()));
      } else if (!key.isWholeFile()) {
        watched.add(key.name());
      }
      // What looks like a reference may be a part of a password.
      if (!key.isWholeFile() && value.secrets().isEmpty()) {
        EnvText.references(value.template()).stream()
            .filter(name ->
                value.template().contains("${" + name) || value.template().equals("$" + name))
            .forEach(watched::add);
      }
    }
    return new KeptNames(
        stack.newestNumber(),
        sheet.base().id(),
        sheet.base().environment(),
        sheet.choice(ValueKey.FILES),
        sheet.choice(ValueKey.ENV_FILES),
        sheet.choice(ValueKey.PROFILES),
        stack.directory(),
        List.copyOf(inputs),
        List.copyOf(watched),
        overrides(stack));
  }

  private static KeptSource deployed(Stack stack) {
    return stack
        .newest()
        .flatMap(stack::originOf)
        .flatMap(StackRevision::source)
        .orElse(KeptSource.NONE);
  }

  private static List<String> overrides(Stack stack) {
    List<String> own = Environments.composeFiles(stack.values().environment());
    return deployed(stack).chosenFiles().stream()
        .skip(1)
        .filter(file -> StackSource.OVERRIDE_FILES.contains(file) || own.contains(file))
        .toList();
  }

  /** A deployed override file. No other Compose file may be ignored by git. */
  static Optional<Payload> overrideFile(Stack stack, DeployRequest request, String path) {
    Optional<Payload> file =
        Optional.of(path)
            .filter(overrides(stack)::contains)
            .map(deployed(stack).composeTexts()::get);
    boolean hasBuilt = !request.images().orElse(Map.of()).isEmpty();
    if (hasBuilt
        && file.filter(text -> BUILD_KEY.matcher(DecodedText.of(text).text()).find()).isPresent()) {
      throw RejectedException.badParameter(
          "the stack's %s changes a build, and this checkout would build without it: move build to a file that git tracks, or add that file here"
              .formatted(path));
    }
    return file;
  }

  public static List<ValueRow> rows(Stack stack) {
    ValueSheet sheet = new ValueSheet(stack.values());
    return Stream.concat(
            sheet.all().stream().map(value -> new RevisedValue(value.key(), Optional.of(value), 0)),
            sheet.pending().values().stream())
        .map(one ->
            new ValueRow(
                one.key(),
                Texts.withHostname(stack.state(), one.value().map(StackValue::by).orElse("")),
                one.value().map(StackValue::at),
                one.value().filter(StackValue::byKey).isPresent(),
                sheet.hasVariables(one.key().file())
                    && sheet.get(ValueKey.shell(one.key().name())).isPresent(),
                one.revision() == 0 ? Optional.empty() : Optional.of(one.revision())))
        .toList();
  }
}
