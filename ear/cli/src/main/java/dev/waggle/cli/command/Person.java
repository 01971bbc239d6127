package dev.waggle.cli.command;

import dev.waggle.model.meta.Actor;
import dev.waggle.protocol.Headers;
import java.util.Map;
import java.util.Optional;

/** Who runs this client. The history shows the name beside the login, which is often shared. */
public final class Person {
  public static final String HEADER =
      Headers.PERSON + ": " + name(System.getenv(), System.getProperty("user.name", ""));

  private Person() {}

  /** A CI job's login tells nothing, so it is named by who started it, and by its number. */
  static String name(Map<String, String> environment, String login) {
    String name =
        setting(environment, "GITHUB_RUN_ID")
            .map(run -> setting(environment, "GITHUB_ACTOR").orElse("ci") + "/run-" + run)
            .or(() ->
                setting(environment, "CI_JOB_ID")
                    .map(job ->
                        setting(environment, "GITLAB_USER_LOGIN").orElse("ci") + "/job-" + job))
            .or(() -> setting(environment, "SUDO_USER"))
            .orElse(login);
    return Actor.asPerson(name);
  }

  private static Optional<String> setting(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }
}
