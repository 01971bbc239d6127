package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.adapter.rest.PinnedSpec;
import dev.waggle.manager.adapter.rest.VersionParameter;
import dev.waggle.manager.adapter.rest.warn.ServiceWarnings;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.OlderApi;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Docker's request to create or change a service, as a command.
 *
 * @param warnings for the client; null for none, as in Docker's answers
 */
public record ServiceWrite(
    Command<ServiceId> command, ServiceSpec sent, @Nullable List<String> warnings) {

  /** Adds the digest to an image, for clients that leave that to the server. */
  public interface Pinning {
    Pinning NONE = (spec, _, _) -> new PinnedSpec(spec, null);

    /**
     * The spec with its image pinned, if the client expects that.
     *
     * @param stored the image that the service has
     * @param auth the credentials for the registry
     */
    PinnedSpec pin(
        ServiceSpec spec,
        Function<ClusterState, String> stored,
        Function<ClusterState, Optional<String>> auth);
  }

  /** The query of an update, as it was sent. */
  public record Options(String version, String rollback, String registryAuthFrom) {}

  public static ServiceWrite create(WriteInput sent, Pinning pinning) {
    Optional<String> auth = sent.registryAuth();
    ServiceSpec original = sent.decode(ServiceSpec.class);
    PinnedSpec pinned = pinning.pin(dropNewer(original, sent), _ -> "", _ -> auth);
    return of(sent, pinned, spec -> ServiceCommands.create(spec, auth))
        .addWarnings(ServiceWarnings.of(original, pinned.spec()));
  }

  public static ServiceWrite update(String id, Options options, WriteInput sent, Pinning pinning) {
    ServiceSpec original = sent.decode(ServiceSpec.class);
    ServiceSpec effective = dropNewer(original, sent);
    long index = VersionParameter.parse("service", options.version());
    AuthFrom from = authFrom(options.registryAuthFrom());
    Optional<String> auth = sent.registryAuth();
    if (isRollback(options.rollback())) {
      return of(
          sent,
          new PinnedSpec(effective, null),
          spec -> ServiceCommands.rollback(id, new ServiceUpdate(index, spec, auth, from)));
    }
    PinnedSpec pinned =
        pinning.pin(
            effective,
            state -> storedImage(state, id),
            state -> auth.or(() -> from.of(References.service(state, id).orThrow(), effective)));
    return of(
            sent,
            pinned,
            spec -> ServiceCommands.update(id, new ServiceUpdate(index, spec, auth, from)))
        .addWarnings(ServiceWarnings.of(original, effective));
  }

  public ServiceWrite addWarnings(List<String> more) {
    return more.isEmpty()
        ? this
        : new ServiceWrite(
            command,
            sent,
            Stream.concat(Stream.ofNullable(warnings).flatMap(List::stream), more.stream())
                .toList());
  }

  private static ServiceWrite of(
      WriteInput sent, PinnedSpec pinned, Function<ServiceSpec, Command<ServiceId>> command) {
    return new ServiceWrite(
        sent.inBatch()
            ? PayloadReferences.byName(pinned.spec(), command)
            : command.apply(pinned.spec()),
        pinned.spec(),
        pinned.warnings());
  }

  private static String storedImage(ClusterState state, String id) {
    return References.service(state, id)
        .orThrow()
        .spec()
        .taskTemplateOrEmpty()
        .containerSpec()
        .map(ContainerSpec::imageOrEmpty)
        .orElse("");
  }

  private static boolean isRollback(String rollback) {
    if (rollback.isEmpty() || rollback.equals("none")) {
      return false;
    }
    if (rollback.equals("previous")) {
      return true;
    }
    throw RejectedException.system("unrecognized rollback option " + rollback);
  }

  private static AuthFrom authFrom(String value) {
    return switch (value) {
      case "", "spec" -> AuthFrom.SPEC;
      case "previous-spec" -> AuthFrom.PREVIOUS_SPEC;
      default -> throw RejectedException.badParameter("invalid registryAuthFrom '" + value + "'");
    };
  }

  /** Drops the fields that are newer than the client's API version, as Docker does. */
  private static ServiceSpec dropNewer(ServiceSpec spec, WriteInput sent) {
    return sent.versionNamed()
        ? OlderApi.request(spec, sent.version().minor())
        : OlderApi.unversioned(spec);
  }
}
