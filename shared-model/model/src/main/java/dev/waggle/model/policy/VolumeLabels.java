package dev.waggle.model.policy;

import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.GoText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses the {@code dev.waggle.volumes} labels, which pin tasks to the node with their data. */
final class VolumeLabels {
  private final ServiceSpec spec;
  private final Optional<String> anonymous;
  private final List<String> binds;
  private final String mode;

  VolumeLabels(ServiceSpec spec, LabelReader reader) {
    this.spec = spec;
    anonymous = reader.read(Label.VOLUMES_ANONYMOUS, this::parseAnonymous);
    binds =
        reader
            .read(Label.VOLUMES_BINDS, VolumeLabels::targets)
            .orElseGet(() -> reader.has(Label.VOLUMES) ? impliedBinds() : List.of());
    mode = reader.read(Label.VOLUMES, this::parseMode).orElse("");
  }

  boolean pinned() {
    return mode.startsWith(VolumeRules.PINNED);
  }

  Optional<VolumeRules> rules() {
    return Optional.of(
            new VolumeRules(
                mode.equals(VolumeRules.OVERLAP),
                mode.equals(VolumeRules.PER_NODE),
                keepsAnonymous(),
                anonymous.equals(Optional.of(VolumeRules.SHARED)),
                pinned() ? binds : List.of()))
        .filter(rules -> !rules.equals(VolumeRules.NONE));
  }

  private Optional<Boolean> keepsAnonymous() {
    return anonymous.map(choice -> !choice.equals(VolumeRules.RENEW));
  }

  private String parseAnonymous(String value) {
    BadValue.unless(
        spec.isReplicated() || (spec.isGlobal() && value.equalsIgnoreCase(VolumeRules.RENEW)),
        ServiceLabels.needsMode(spec, "replicated"));
    return LabelReader.oneOf(value, VolumeRules.KEEP, VolumeRules.SHARED, VolumeRules.RENEW);
  }

  private static List<String> targets(String value) {
    if (value.equalsIgnoreCase(VolumeRules.ALL_BINDS)) {
      return List.of(VolumeRules.ALL_BINDS);
    }
    List<String> targets =
        Stream.of(value.split(",", -1)).map(String::strip).filter(one -> !one.isEmpty()).toList();
    BadValue.unless(
        targets.stream().allMatch(target -> target.startsWith("/")),
        "it must be all, or the targets of binds with commas between them");
    return targets;
  }

  /** Returns the binds to pin by default: all writable ones, if there is no named volume. */
  private List<String> impliedBinds() {
    List<LocalData> all = LocalData.of("service", spec.taskTemplateOrEmpty(), 1);
    return all.stream().allMatch(LocalData::isBind)
        ? all.stream().filter(LocalData::writable).map(LocalData::target).toList()
        : List.of();
  }

  private String parseMode(String value) {
    String choice =
        LabelReader.oneOf(value, VolumeRules.PINNED, VolumeRules.OVERLAP, VolumeRules.PER_NODE);
    if (!choice.equals(VolumeRules.PER_NODE)) {
      BadValue.unless(
          spec.isReplicated() || spec.modeOrDefault() instanceof ServiceMode.ReplicatedJob,
          ServiceLabels.needsMode(spec, "replicated or replicated-job"));
      // pinned-overlap needs no mount: it may refer to the image's VOLUMEs, unknown to managers.
      checkPinnable(
          !binds.isEmpty() || keepsAnonymous().orElse(false) || choice.equals(VolumeRules.OVERLAP));
    }
    return choice;
  }

  /** Refuses a service that has nothing to pin, or a volume that cannot be pinned. */
  private void checkPinnable(boolean hasOtherData) {
    List<String> names = volumeNames(1);
    BadValue.unless(
        hasOtherData || !names.isEmpty(),
        "the service mounts no named volume on its node's own disk, and no writable bind");
    for (String name : names) {
      BadValue.unless(
          Labels.isVolumeName(name),
          "the volume "
              + GoText.quoted(LabelFault.printableKey(name))
              + " cannot be pinned: its name may have no other templates than {{.Task.Slot}} and {{.Service.Name}}");
    }
    // The first slot of a job is 0, which the template shows as the node's id.
    BadValue.unless(
        !spec.isJob() || names.equals(volumeNames(2)),
        "the volume of a job cannot have {{.Task.Slot}} in its name");
  }

  private List<String> volumeNames(long slot) {
    return spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream()
        .filter(mount -> MountKind.of(mount).isLocalVolume())
        .map(mount -> LocalData.sourceOf("service", mount, slot))
        .filter(name -> !name.isEmpty())
        .toList();
  }
}
