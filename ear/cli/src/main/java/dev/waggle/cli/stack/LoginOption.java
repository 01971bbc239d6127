package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.local.DockerLogins;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Whether a request carries the user's registry logins. */
public final class LoginOption {
  @Option(names = "--with-registry-auth")
  boolean isSet;

  public Optional<DockerLogins> logins(Invocation call) {
    return isSet ? Optional.of(new DockerLogins(call)) : Optional.empty();
  }
}
