package dev.waggle.model.values;

import dev.waggle.model.stack.StackSource;
import java.util.List;
import java.util.Optional;

/** The names that follow from {@code --env}. The empty environment is the one without it. */
public final class Environments {
  /** Not like a variable's name, which run and exec take, too. The two words name other files. */
  public static final String NAME = "(?!(env|override)$)[a-z0-9][a-z0-9-]{0,29}";

  public static final String EXPECTED = "a name of small letters, digits and dashes, like staging";

  private Environments() {}

  /** The option that names the stack in a command. */
  public static String option(String stack, String environment) {
    return environment.isEmpty() ? "--stack " + stack : "--env " + environment;
  }

  /** Where a checkout has the env file or secret's file that the Compose files call so. */
  public static String file(String path, String environment) {
    return environment.isEmpty() || path.endsWith("." + environment)
        ? path
        : path + "." + environment;
  }

  /** The names of the environment's own Compose file. The first that exists is taken. */
  public static List<String> composeFiles(String environment) {
    return environment.isEmpty()
        ? List.of()
        : StackSource.OVERRIDE_FILES.stream()
            .map(name -> name.replace("override", environment))
            .toList();
  }

  /**
   * Says why the files of the given environment are not the stack's. A stack without one may take
   * the environment that its name or its env file shows.
   *
   * @param exists whether the stack has services or values
   */
  public static Optional<String> mismatch(
      String stack, boolean exists, String stored, List<String> envFiles, String given) {
    if (stored.equals(given)) {
      return Optional.empty();
    }
    if (!stored.isEmpty()) {
      return Optional.of(
          "stack %s has its own env files and secrets: give --env %s".formatted(stack, stored));
    }
    return !exists || stack.endsWith("-" + given) || envFiles.contains(file(".env", given))
        ? Optional.empty()
        : Optional.of(
            "stack %1$s was deployed without --env, so it is not that of %2$s. Take the name %1$s out of the command and of .env.%2$s, or leave out --env"
                .formatted(stack, given));
  }
}
