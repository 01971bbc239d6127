package dev.waggle.compose;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A stack's variables as its services get them: with their references replaced. */
public final class StoredVariables {
  private StoredVariables() {}

  /** The variables of the Compose files. */
  public static Map<String, String> of(ValueSheet sheet, Dialect dialect) {
    Map<String, String> shell = new HashMap<>();
    sheet.all().stream()
        .filter(value -> value.key().isShell())
        .forEach(value -> shell.put(value.key().name(), value.literal()));
    Map<String, String> all = read(sheet, dialect, sheet.choice(ValueKey.ENV_FILES), shell);
    all.putAll(shell);
    return all;
  }

  /** The lines of one env file. A line that is only a name has the variable's value, if any. */
  public static Optional<String> line(ValueSheet sheet, Dialect dialect, StackValue line) {
    ValueKey key = line.key();
    Map<String, String> outer = of(sheet, dialect);
    if (line.template().equals(EnvText.BARE)) {
      return Optional.ofNullable(outer.get(key.name()));
    }
    return sheet.role(key.file()).equals(Optional.of(FileRole.RAW_LINES))
        ? Optional.of(line.literal())
        : Optional.ofNullable(read(sheet, dialect, List.of(key.file()), outer).get(key.name()));
  }

  private static Map<String, String> read(
      ValueSheet sheet, Dialect dialect, List<String> envFiles, Map<String, String> outer) {
    Map<String, Payload> files = new HashMap<>();
    sheet.files().forEach(path -> sheet.file(path).ifPresent(bytes -> files.put(path, bytes)));
    StackSource source =
        new StackSource(
            List.of(StackSource.DEFAULT_FILES.getFirst()),
            envFiles,
            List.of(),
            Optional.empty(),
            files,
            outer);
    return new HashMap<>(ComposeLoader.fileVariables(dialect, source, Sources.of(source)));
  }
}
