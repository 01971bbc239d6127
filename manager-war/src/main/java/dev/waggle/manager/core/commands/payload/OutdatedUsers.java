package dev.waggle.manager.core.commands.payload;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The warnings about services that still use a superseded secret or config, such as after a {@code
 * stack deploy} that was interrupted.
 */
public final class OutdatedUsers {
  /** Time for a deployment to reach all its services. */
  private static final Duration GRACE_PERIOD = Duration.ofMinutes(5);

  private static final int MAX_WARNINGS = 5;

  private OutdatedUsers() {}

  /** Returns the first few warnings for {@code docker info}, each with a command to fix it. */
  public static List<String> warnings(ClusterState state, Instant now) {
    return Stream.concat(
            warningsFor(SecretCommands.SECRET, state, now),
            warningsFor(ConfigCommands.CONFIG, state, now))
        .limit(MAX_WARNINGS)
        .toList();
  }

  private static <I, T extends StoredObject & PayloadObject<T>> Stream<String> warningsFor(
      PayloadKind<I, T> kind, ClusterState state, Instant now) {
    Instant cutoff = now.minus(GRACE_PERIOD);
    return kind.superseded().apply(state).stream()
        .filter(old -> old.updatedAt().isBefore(cutoff))
        .flatMap(old ->
            kind.usersOf(state, List.of(old)).stream()
                .filter(service -> !service.isOneOff() && service.updatedAt().isBefore(cutoff))
                .map(service -> warning(kind.typeName(), old.name(), service)));
  }

  private static String warning(String kind, String name, Service service) {
    String addFlags =
        files(kind, name, service.spec().taskTemplateOrEmpty().containerOrEmpty())
            .map(file -> " --" + kind + "-add " + ShellWord.quoted(option(name, file), "./=,-"))
            .collect(Collectors.joining());
    return "WARNING: Service %3$s uses an older content of %1$s %2$s. To give it the current one, run: docker service update --%1$s-rm %2$s%4$s %3$s"
        .formatted(kind, name, service.name(), addFlags);
  }

  private static Stream<FileTarget> files(String kind, String name, ContainerSpec container) {
    return kind.equals(SecretCommands.SECRET.typeName())
        ? container.secretsOrEmpty().stream()
            .filter(ref -> ref.secretName().equals(Optional.of(name)))
            .flatMap(ref -> ref.file().stream())
        : container.configsOrEmpty().stream()
            .filter(ref -> ref.configName().equals(Optional.of(name)))
            .flatMap(ref -> ref.file().stream());
  }

  /** Returns the CLI flag value that reproduces the file target, omitting defaults. */
  private static String option(String name, FileTarget file) {
    String details =
        Stream.of(
                file.name()
                    .filter(target -> !target.equals(name))
                    .map(target -> ",target=" + target),
                file.uid().filter(OutdatedUsers::isNotRoot).map(uid -> ",uid=" + uid),
                file.gid().filter(OutdatedUsers::isNotRoot).map(gid -> ",gid=" + gid),
                file.mode()
                    .map(Long::toOctalString)
                    .filter(mode -> !mode.equals("444"))
                    .map(mode -> ",mode=0" + mode))
            .flatMap(Optional::stream)
            .collect(Collectors.joining());
    return details.isEmpty() ? name : "source=" + name + details;
  }

  private static boolean isNotRoot(String owner) {
    return !owner.isEmpty() && !owner.equals("0");
  }
}
