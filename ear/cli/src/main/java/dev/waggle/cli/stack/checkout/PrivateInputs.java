package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Target;
import dev.waggle.cli.image.BuildLeaks;
import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.compose.convert.Build;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSource;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the files of a project's secrets, and its env files, by a load with all profiles. */
public record PrivateInputs(Project project, Caller caller, Set<String> read) implements Sources {
  public static BuildLeaks of(Project project, Caller caller, LoadedStack active, Dialect dialect) {
    PrivateInputs disk = new PrivateInputs(project, caller, new HashSet<>());
    StackSource all = project.withAllProfiles();
    Set<String> secrets = new HashSet<>();
    for (LoadedStack loaded :
        List.of(active, ComposeLoader.load(Optional.of(active.name()), dialect, all, disk))) {
      loaded.kept().composeFiles().forEach(disk.read::remove);
      for (PayloadOrigin supply : loaded.supplies()) {
        if (supply.input().kind() == Input.Kind.FILE) {
          disk.read.remove(supply.input().name());
          if (supply.secret()) {
            secrets.add(supply.input().name());
          }
        }
      }
      for (Build build : loaded.builds().values()) {
        secrets.addAll(build.secretFiles().values());
        secrets.addAll(build.ssh().values());
      }
      loaded.binds().forEach(bind -> bind.relative().ifPresent(disk.read::remove));
    }
    return new BuildLeaks(caller, disk.paths(secrets), disk.paths(disk.read));
  }

  /** Has each file as it is named, too, where another is read in its place. */
  private Set<Path> paths(Set<String> names) {
    return names.stream()
        .filter(name -> name.indexOf(0) < 0)
        .flatMap(name -> Stream.of(name, name.replaceFirst("\\." + environment() + "$", "")))
        .flatMap(
            name -> Stream.of(project.onDisk(name), project.directory().resolve(name).normalize()))
        .map(file -> Target.realPath(file.resolveSibling(".")).resolve(file.getFileName()))
        .collect(Collectors.toSet());
  }

  @Override
  public Entry read(String path, int maxBytes) {
    Entry entry = project.peek(path, maxBytes);
    // A missing env file may have variants, but a missing override file is no env file.
    if (entry instanceof Content || !path.matches(".*\\.ya?ml")) {
      read.add(path);
    }
    return entry;
  }

  @Override
  public Optional<String> variable(String name) {
    return Optional.ofNullable(caller.environment().get(name));
  }

  @Override
  public String environment() {
    return project.environment();
  }

  @Override
  public BuiltImages images() {
    return BuiltImages.onClient(_ -> true);
  }
}
