package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValueUse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Merges what a request gives into the stack's values, while the loader asks for them: only it can
 * tell what a file is for. A value changes only when the request gives another. Single-use.
 */
public final class ValueMerge {
  private final Stack stack;
  private final DeployRequest request;
  private final boolean isKey;
  private final ValueSheet sheet;
  private final MergeReport report;
  private final Set<ValueKey> ordered = new HashSet<>();
  private final ShellMerge shell;
  private final FileMerge files;

  public ValueMerge(Stack stack, DeployRequest request, boolean isKey, String environment) {
    this.stack = stack;
    this.request = request;
    this.isKey = isKey;
    sheet = new ValueSheet(stack.values());
    sheet.setEnvironment(environment);
    report = new MergeReport(stack, sheet, request);
    Merging merging = new Merging(stack, request, isKey, sheet, report, ordered);
    shell = new ShellMerge(merging);
    files = new FileMerge(merging, shell.record());
    ValueOrders orders = new ValueOrders(stack, sheet, request, isKey);
    for (Assignment one : request.set().orElse(List.of())) {
      for (ValueKey key : orders.apply(one)) {
        ordered.add(key);
        report.ordered(key, one.verb());
      }
    }
  }

  /** Stores the request's choice of files and profiles. */
  public void choose() {
    shell.choose();
  }

  public Optional<String> variable(String name) {
    return shell.variable(name);
  }

  public Optional<Payload> valueFile(String path, FileRole role) {
    return files.read(path, role);
  }

  /** The request's choice for the loader, which does not know the variable for env files. */
  public StackSource source() {
    return request
        .source()
        .withEnvFiles(
            request.envFiles().isEmpty() ? sheet.choice(ValueKey.ENV_FILES) : request.envFiles());
  }

  /** A file that is no value. If the request keeps it, it comes from its config. */
  public Optional<Payload> plainFile(String path) {
    Optional<Payload> sent = Optional.ofNullable(request.files().get(path));
    if (sent.isPresent() || !request.keep().contains(new Input(Input.Kind.FILE, path))) {
      return sent;
    }
    Optional<Payload> kept =
        new RevisionValues(stack)
            .configFile(path)
            .or(() -> KeptInputs.overrideFile(stack, request, path));
    kept.ifPresent(_ -> report.keptFile(path));
    return kept;
  }

  /** Ends the merge for a stack that has no files to load. */
  public MergedValues withoutFiles() {
    return report.withoutFiles(isKey);
  }

  /** Ends the merge, when the load has told what it uses. */
  public MergedValues finish(Map<Input, Set<ValueUse>> uses, List<PayloadOrigin> supplies) {
    files.finish();
    ValueUses used = new ValueUses(sheet, uses, supplies);
    // The loader also looks up what an unused line refers to. That may be anything of the shell.
    sheet.changes().stream()
        .filter(old ->
            old.key().isShell()
                && !ordered.contains(old.key())
                && sheet.get(old.key()).isPresent()
                && used.of(old.key()).isEmpty())
        .forEach(old -> sheet.put(old.key(), old.value()));
    for (StackValue value : sheet.all()) {
      if (!isKey && !used.of(value.key()).isEmpty()) {
        sheet.amend(
            value.withSecrets(
                used.isSecretOnly(value.key()) ? used.secretsOf(value.key()) : List.of()));
      }
    }
    Map<String, Map<String, String>> record = new TreeMap<>(files.record());
    record.put("", shell.record());
    boolean hasRecord = !isKey && request.checkout().filter(one -> !one.job()).isPresent();
    return report.finish(used, isKey, hasRecord ? Optional.of(record) : Optional.empty());
  }
}
