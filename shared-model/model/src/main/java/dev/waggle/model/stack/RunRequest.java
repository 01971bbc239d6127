package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A one-off command in a new container of a service.
 *
 * @param command empty for the service's own; likewise the entrypoint
 * @param size the terminal's rows and columns, such as {@code 24 80}
 * @param detach whether the run goes on without its client once it has started
 * @param keep whether a detached run stays for a while after its end, for its logs
 * @param withoutData whether it mounts nothing that is writable or pinned, and so needs no certain
 *     node
 */
@RecordBuilder
public record RunRequest(
    String service,
    List<String> command,
    List<String> entrypoint,
    List<String> env,
    Optional<String> user,
    Optional<String> dir,
    boolean openStdin,
    boolean tty,
    Optional<String> size,
    boolean detach,
    boolean keep,
    Optional<Boolean> withoutData)
    implements RunRequestBuilder.With {
  public RunRequest {
    command = Copies.of(command);
    entrypoint = Copies.of(entrypoint);
    env = Copies.of(env);
  }

  /** A run of the service with these arguments, and without input. */
  public static RunRequest of(String service, String... command) {
    return RunRequestBuilder.builder()
        .service(service)
        .command(List.of(command))
        .entrypoint(List.of())
        .env(List.of())
        .build();
  }

  @Override
  public String toString() {
    return "RunRequest[" + service + "]"; // the rest may hold secrets
  }
}
