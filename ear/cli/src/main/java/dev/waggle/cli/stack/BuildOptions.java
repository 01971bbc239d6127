package dev.waggle.cli.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Terminal;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options that say which services a plan or deploy builds. */
final class BuildOptions {
  @Option(names = "--no-build")
  boolean noBuild;

  @Option(names = "--from-registry")
  boolean fromRegistry;

  private Optional<Set<String>> running = Optional.empty();

  private record Listed(ServiceSpec spec) {}

  /**
   * Whether the service is still built without {@code --build}. Once it runs a built image, a
   * registry's may be older, or somebody else's.
   */
  boolean staysBuilt(String service, String stack, Connection connection, Terminal terminal) {
    if (fromRegistry) {
      return false;
    }
    if (running.isEmpty()) {
      String filter = "{\"label\":[\"%s=%s\"]}".formatted(Labels.STACK, stack);
      running =
          Optional.of(
              BuiltImages.runningIn(
                      connection
                          .list(
                              "/services?filters=" + URLEncoder.encode(filter, UTF_8), Listed.class)
                          .stream()
                          .map(Listed::spec))
                  .keySet());
    }
    boolean stays = running.get().contains(service);
    if (stays && !noBuild) {
      terminal.printErr(
          service + " runs a built image, so it is built again: --from-registry pulls its image");
    }
    return stays;
  }
}
