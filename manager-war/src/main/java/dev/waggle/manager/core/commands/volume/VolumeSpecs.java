package dev.waggle.manager.core.commands.volume;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeCreateRequest;
import dev.waggle.model.meta.Contents;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.spec.volume.CapacityRange;
import dev.waggle.model.spec.volume.MountVolume;
import dev.waggle.model.spec.volume.Sharing;
import dev.waggle.model.spec.volume.TopologyRequirement;
import dev.waggle.model.spec.volume.VolumeAccessMode;
import dev.waggle.model.spec.volume.VolumeSpec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the request for a cluster volume, and gives its spec the form that Docker shows. */
final class VolumeSpecs {
  /** The limit of the CSI specification. */
  private static final int MAX_NAME_BYTES = 128;

  private static final int MAX_CHARACTERS = 16_000;

  private VolumeSpecs() {}

  /**
   * @throws RejectedException if the request is faulty
   */
  static VolumeSpec validate(VolumeCreateRequest sent) {
    VolumeSpec spec = sent.clusterVolumeSpec();
    require(!sent.name().isEmpty(), "meta: name must be provided");
    require(
        Printable.isSafe(sent.name())
            && sent.name().getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES,
        "the name must be printable, and have at most " + MAX_NAME_BYTES + " bytes");
    require(
        !sent.driver().isEmpty() && Printable.isSafe(sent.driver()), "driver must be specified");
    require(
        Contents.size(sent) <= MAX_CHARACTERS,
        "a cluster volume's spec, labels and options must not exceed "
            + MAX_CHARACTERS
            + " characters");
    require(spec.accessMode().isPresent(), "AccessMode must not be nil");
    return new VolumeSpec(
        nonEmpty(spec.group()),
        spec.accessMode().map(VolumeSpecs::mode),
        spec.capacityRange().map(VolumeSpecs::range),
        nonEmptyList(spec.secrets()),
        spec.accessibilityRequirements()
            .map(all ->
                new TopologyRequirement(
                    nonEmptyList(all.requisite()), nonEmptyList(all.preferred()), Extra.NONE)),
        availability(spec.availability()),
        Extra.NONE);
  }

  static Optional<String> availability(Optional<String> sent) {
    return keyword("Availability", sent, List.of("active", "pause", "drain"));
  }

  private static VolumeAccessMode mode(VolumeAccessMode sent) {
    require(
        sent.mountVolume().isPresent() || sent.blockVolume().isPresent(),
        "Volume AccessMode must specify either Mount or Block access type");
    return new VolumeAccessMode(
        keyword("Scope", sent.scope(), List.of("single", "multi")),
        keyword("Sharing", sent.sharing(), Stream.of(Sharing.values()).map(Sharing::word).toList()),
        sent.mountVolume()
            .map(mount ->
                new MountVolume(
                    nonEmpty(mount.fsType()), nonEmptyList(mount.mountFlags()), Extra.NONE)),
        sent.mountVolume().isEmpty() ? sent.blockVolume() : Optional.empty(),
        Extra.NONE);
  }

  private static CapacityRange range(CapacityRange sent) {
    long required = sent.requiredBytes().orElse(0L);
    long limit = sent.limitBytes().orElse(0L);
    require(
        required >= 0 && (limit == 0 || limit >= required),
        "RequiredBytes must be between 0 and LimitBytes");
    return new CapacityRange(Optional.of(required), Optional.of(limit), Extra.NONE);
  }

  /** Validates a keyword; the first is the default. Unlike Docker, refuses an unknown one. */
  private static Optional<String> keyword(
      String field, Optional<String> sent, List<String> allowed) {
    String keyword = nonEmpty(sent).orElse(allowed.getFirst());
    require(allowed.contains(keyword), field + " must be one of " + String.join(", ", allowed));
    return Optional.of(keyword);
  }

  private static Optional<String> nonEmpty(Optional<String> sent) {
    return sent.filter(text -> !text.isEmpty());
  }

  private static <T> Optional<List<T>> nonEmptyList(Optional<List<T>> sent) {
    return sent.filter(all -> !all.isEmpty());
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new RejectedException(Rejection.invalidArgument(message));
    }
  }
}
