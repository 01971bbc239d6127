package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.RevisionText;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.stack.StackSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives an editor the Compose files of a revision. Its other inputs never leave the swarm, and are
 * filled in again when the edited files, or those of a checkout that lacks them, are deployed.
 */
public final class KeptInputs {
  private KeptInputs() {}

  /**
   * @param secrets inputs restored from secrets; kept apart, so that no plan can show them
   */
  public record Completed(StackSource source, Map<Input, Payload> secrets) {}

  public static RevisionText text(StackRevision revision) {
    KeptSource kept = revision.source().orElse(KeptSource.NONE);
    StackSource source = kept.source();
    Map<String, Payload> files = new TreeMap<>(source.files());
    files.keySet().retainAll(kept.composeFiles());
    return new RevisionText(
        revision.number(),
        revision.summary().dialect(),
        source.compose(),
        source.envFiles(),
        source.profiles(),
        source.directory(),
        files,
        inputs(kept));
  }

  /** Returns all inputs but the Compose files. */
  private static List<Input> inputs(KeptSource kept) {
    return Stream.of(
            kept.source().files().keySet().stream()
                .filter(path -> !kept.composeFiles().contains(path))
                .map(path -> new Input(Input.Kind.FILE, path)),
            kept.source().variables().keySet().stream()
                .map(name -> new Input(Input.Kind.VARIABLE, name)),
            kept.supplies().stream().map(PayloadOrigin::input))
        .flatMap(inputs -> inputs)
        .distinct()
        .toList();
  }

  /** Evaluates a source's files of variables, such as {@code .env}. */
  public interface EnvFiles extends BiFunction<Dialect, StackSource, Map<String, String>> {}

  /** Says what {@link #complete} can add. */
  public static KeptNames names(Stack stack, EnvFiles envFiles) {
    KeptSource kept = kept(stack, envFiles);
    if (kept.source().compose().isEmpty()) {
      throw RejectedException.badParameter(
          "stack %s has no revision with files, so there is nothing to keep: deploy it once without --keep"
              .formatted(stack.name()));
    }
    return names(stack.newestNumber(), kept);
  }

  public static KeptNames names(long revision, KeptSource kept) {
    StackSource source = kept.source();
    String chosen = source.variables().getOrDefault("COMPOSE_PROFILES", "");
    return new KeptNames(
        revision,
        source.compose().stream().filter(file -> !file.equals(StackSource.ONLY_FILE)).toList(),
        source.envFiles(),
        source.profiles().isEmpty()
            ? Stream.of(chosen.split(",")).map(String::strip).filter(it -> !it.isEmpty()).toList()
            : source.profiles(),
        source.directory(),
        inputs(kept),
        source.variables().keySet().stream()
            .filter(name -> "".equals(source.variables().get(name)))
            .toList());
  }

  /** Adds the variables of the source's env files to those of its shell. */
  public static KeptSource evaluated(Dialect dialect, KeptSource kept, EnvFiles envFiles) {
    Map<String, String> values = new TreeMap<>(envFiles.apply(dialect, kept.source()));
    values.putAll(kept.source().variables());
    return kept.withSource(kept.source().withVariables(values));
  }

  /**
   * Returns the newest source, with all its variables evaluated. A deploy with {@code --only}
   * stores nothing of the other services, so their inputs come from the revisions before it.
   */
  public static KeptSource kept(Stack stack, EnvFiles envFiles) {
    Optional<KeptSource> newest = Optional.empty();
    Map<String, Payload> files = new TreeMap<>();
    Map<String, String> variables = new TreeMap<>();
    Map<Input, List<PayloadOrigin>> supplies = new LinkedHashMap<>();
    Set<String> composeFiles = new LinkedHashSet<>();
    List<Input> setByKey = new ArrayList<>();
    for (StackRevision revision : stack.revisions()) {
      KeptSource kept = revision.source().orElse(null);
      if (kept == null) {
        continue;
      }
      newest = newest.or(revision::source);
      Map<String, String> values =
          new HashMap<>(
              evaluated(revision.summary().dialect(), kept, envFiles).source().variables());
      kept.setByKey().ifPresent(setByKey::addAll);
      values.keySet().removeIf(name -> supplies.containsKey(new Input(Input.Kind.VARIABLE, name)));
      values.forEach(variables::putIfAbsent);
      kept.source().files().forEach(files::putIfAbsent);
      composeFiles.addAll(kept.composeFiles());
      kept.supplies().stream()
          .filter(supply -> !supplies.containsKey(supply.input()))
          .filter(supply -> isRefilledByKey(stack, revision, supply))
          .forEach(supply -> setByKey.add(supply.input()));
      kept.supplies().stream()
          .collect(Collectors.groupingBy(PayloadOrigin::input))
          .forEach(supplies::putIfAbsent);
      if (!kept.source().compose().contains(StackSource.ONLY_FILE)) {
        break;
      }
    }
    return new KeptSource(
        newest.orElse(KeptSource.NONE).source().withFiles(files).withVariables(variables),
        List.copyOf(composeFiles),
        supplies.values().stream().flatMap(List::stream).toList(),
        Optional.empty(),
        Optional.of(setByKey));
  }

  /**
   * An input is restored from its secret or config as that is now. A later {@code --only} or
   * rollback can fill the object from something else, and leave the supply in force.
   */
  private static boolean isRefilledByKey(Stack stack, StackRevision origin, PayloadOrigin supply) {
    return stack.revisions().stream()
        .filter(later -> later.number() > origin.number())
        .filter(later -> !idIn(later, supply).equals(idIn(origin, supply)))
        .anyMatch(later -> mayBeOfKey(stack, later));
  }

  private static Optional<String> idIn(StackRevision revision, PayloadOrigin supply) {
    return revision.content().payloads().stream()
        .filter(owned -> owned.secret() == supply.secret() && owned.name().equals(supply.name()))
        .map(StackContent.Owned::id)
        .findFirst();
  }

  /** A rollback has its target's source, which does not tell who asked for it. */
  private static boolean mayBeOfKey(Stack stack, StackRevision revision) {
    return revision.source().flatMap(KeptSource::setByKey).isPresent()
        || (revision.summary().origin() == RevisionSummary.Origin.ROLLBACK
            && KeyedStacks.in(stack.state()).anyMatch(stack.name()::equals));
  }

  /** Adds the stored inputs that the request keeps. The loader reports any that are gone. */
  public static Completed complete(Stack stack, DeployRequest request, EnvFiles envFiles) {
    KeptSource kept = request.keep().isEmpty() ? KeptSource.NONE : kept(stack, envFiles);
    Map<String, Payload> files = new TreeMap<>(kept.source().files());
    Map<String, String> variables = new TreeMap<>(kept.source().variables());
    Map<Input, Payload> secrets = new HashMap<>();
    for (PayloadOrigin supply : kept.supplies()) {
      Input input = supply.input();
      Optional<Payload> data =
          StackPayloads.current(stack.state(), supply.secret(), supply.name())
              .flatMap(PayloadSpec::data);
      if (supply.secret() && data.isPresent()) {
        secrets.put(input, data.get());
      } else if (input.kind() == Input.Kind.FILE) {
        // If the config is gone, drop the file too: the stored copy may have only some lines.
        files.compute(input.name(), (_, _) -> data.orElse(null));
      }
    }
    Set<Input> keep = new HashSet<>(request.keep());
    files.keySet().removeIf(path -> !keep.contains(new Input(Input.Kind.FILE, path)));
    variables.keySet().removeIf(name -> !keep.contains(new Input(Input.Kind.VARIABLE, name)));
    files.putAll(request.files());
    // A line of an env file stays one, so that it follows a new value of what it refers to.
    Map<String, String> shell = new TreeMap<>(variables);
    shell.keySet().retainAll(shellOf(stack).keySet());
    shell.putAll(request.variables());
    Dialect dialect = request.dialect().orElseGet(stack::dialect);
    if (!variables.isEmpty()) {
      StackSource withFiles = request.source().withFiles(files).withVariables(shell);
      variables.keySet().removeAll(envFiles.apply(dialect, withFiles).keySet());
    }
    variables.putAll(shell);
    secrets.keySet().retainAll(keep);
    secrets
        .keySet()
        .removeIf(input ->
            (input.kind() == Input.Kind.FILE ? request.files() : request.variables())
                .containsKey(input.name()));
    return new Completed(request.source().withFiles(files).withVariables(variables), secrets);
  }

  private static Map<String, String> shellOf(Stack stack) {
    return stack.revisions().stream()
        .flatMap(revision -> revision.source().stream())
        .findFirst()
        .orElse(KeptSource.NONE)
        .source()
        .variables();
  }
}
