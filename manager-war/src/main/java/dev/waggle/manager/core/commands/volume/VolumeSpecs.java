package dev.waggle.manager.core.commands.volume;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeCreateRequest;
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
  private static final int NAME_BYTES = 128;

  private static final int MAX_CHARACTERS = 16_000;

  private VolumeSpecs() {}

  /**
   * @throws RejectedException if the request is faulty
   */
  static VolumeSpec checked(VolumeCreateRequest sent) {
    VolumeSpec spec = sent.clusterVolumeSpec();
    require(!sent.name().isEmpty(), "meta: name must be provided");
    require(
        Printable.is(sent.name())
            && sent.name().getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES,
        "the name must be printable, and have at most " + NAME_BYTES + " bytes");
    require(!sent.driver().isEmpty() && Printable.is(sent.driver()), "driver must be specified");
    require(
        sent.toString().length() <= MAX_CHARACTERS,
        "a cluster volume's spec, labels and options must not exceed "
            + MAX_CHARACTERS
            + " characters");
    require(spec.accessMode().isPresent(), "AccessMode must not be nil");
    return new VolumeSpec(
        text(spec.group()),
        spec.accessMode().map(VolumeSpecs::mode),
        spec.capacityRange().map(VolumeSpecs::range),
        some(spec.secrets()),
        spec.accessibilityRequirements()
            .map(
                all ->
                    new TopologyRequirement(
                        some(all.requisite()), some(all.preferred()), Extra.NONE)),
        availability(spec.availability()),
        Extra.NONE);
  }

  static Optional<String> availability(Optional<String> sent) {
    return word("Availability", sent, List.of("active", "pause", "drain"));
  }

  private static VolumeAccessMode mode(VolumeAccessMode sent) {
    require(
        sent.mountVolume().isPresent() || sent.blockVolume().isPresent(),
        "Volume AccessMode must specify either Mount or Block access type");
    return new VolumeAccessMode(
        word("Scope", sent.scope(), List.of("single", "multi")),
        word("Sharing", sent.sharing(), Stream.of(Sharing.values()).map(Sharing::word).toList()),
        sent.mountVolume()
            .map(
                mount ->
                    new MountVolume(text(mount.fsType()), some(mount.mountFlags()), Extra.NONE)),
        sent.blockVolume().filter(any -> sent.mountVolume().isEmpty()),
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
  private static Optional<String> word(String field, Optional<String> sent, List<String> known) {
    String word = text(sent).orElse(known.get(0));
    require(known.contains(word), field + " must be one of " + String.join(", ", known));
    return Optional.of(word);
  }

  private static Optional<String> text(Optional<String> sent) {
    return sent.filter(text -> !text.isEmpty());
  }

  private static <T> Optional<List<T>> some(Optional<List<T>> sent) {
    return sent.filter(all -> !all.isEmpty());
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new RejectedException(Rejection.invalidArgument(otherwise));
    }
  }
}
