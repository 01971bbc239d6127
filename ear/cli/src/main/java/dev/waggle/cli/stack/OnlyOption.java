package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.stack.checkout.Project;
import dev.waggle.compose.LoadedStack;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.stack.StackSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * Deploys only some services. A last Compose file gives the others an inactive profile, so that a
 * leader of any version leaves them out.
 */
final class OnlyOption {
  @Option(names = "--only", paramLabel = "SERVICES")
  List<String> lists = new ArrayList<>();

  LoadedStack load(Project project, String stack, Dialect dialect) {
    List<String> wanted = lists.stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
    LoadedStack all = project.load(stack, dialect);
    if (wanted.isEmpty() || all.isRefused()) {
      return all;
    }
    List<String> others = new ArrayList<>(services(all));
    for (String service : wanted) {
      if (!others.contains(service)) {
        throw new Failure(
            "\"%s\" is no active service: give --only some of %s"
                .formatted(service, String.join(",", others)));
      }
    }
    others.removeAll(wanted);
    project.append(
        all.kept().source().compose(),
        StackSource.ONLY_FILE,
        others.stream()
            .map(other ->
                "'%s': {profiles: !override ['%s']}".formatted(other, StackSource.LEFT_OUT))
            .collect(Collectors.joining(",\n", "services: {\n", "}\n")));
    LoadedStack some = project.load(stack, dialect);
    if (!wanted.containsAll(services(some))) {
      throw new Failure("an active profile would add services to --only: turn it off");
    }
    return some;
  }

  private static List<String> services(LoadedStack loaded) {
    return loaded.specs().services().stream()
        .map(spec -> StackName.shortName(loaded.name(), spec.nameOrEmpty()))
        .toList();
  }
}
