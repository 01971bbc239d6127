package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Section;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the keys that only {@code docker run} supports to the label {@link Label#RUN}. */
final class RunLabel {
  private static final Pattern DEFAULT =
      Pattern.compile("--(ipc|cgroupns) private|--security-opt no-new-privileges[=:]false");

  private final Conversion stack;
  private final Set<String> options = new LinkedHashSet<>();

  RunLabel(Conversion stack) {
    this.stack = stack;
  }

  /** Adds the options to the label. Options that the label already has come last, and so win. */
  void addLabel(Value service, Map<String, String> labels) {
    for (var key : Section.SERVICE.byName.entrySet()) {
      if (!key.getValue().runOption().isEmpty()) {
        addOption(key.getValue().runOption(), service.get(key.getKey()));
      }
    }
    service.get("gpus").items().forEach(this::addGpu);
    service.get("deploy.resources.reservations.devices").items().forEach(this::addGpu);
    if (!options.isEmpty()) {
      labels.merge(
          Label.RUN.key(),
          String.join(" ", options),
          (own, added) -> added + " " + own.strip().replaceFirst("^([\"'])(.*)\\1$", "$2"));
    }
  }

  /** A list repeats the option, and a flag has no value. */
  private void addOption(String option, Value value) {
    for (Value item : value.scalar() == null ? value.items() : List.of(value)) {
      if (item.is(true)) {
        add(item, option, "");
      } else if (!item.is(false)) {
        add(item, option, item.scalar() == null ? device(item) : item.text());
      }
    }
  }

  private static String device(Value device) {
    return Stream.of("source", "target", "permissions")
        .map(device::text)
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(":"));
  }

  private void addGpu(Value request) {
    List<Value> ids = request.get("device_ids").items();
    Value driver = request.get("driver");
    Value count = request.get("count");
    if (request.scalar() != null) {
      add(request, "--gpus", request.text());
    } else if (driver.is("cdi") && !ids.isEmpty()) {
      ids.forEach(id -> add(id, "--device", id.text()));
    } else if (driver.isPresent() && !driver.is("nvidia")) {
      stack.error(driver, "must be nvidia, or cdi with device_ids: list other devices in devices");
    } else if (!ids.isEmpty()) {
      ids.forEach(id -> add(id, "--device", "nvidia.com/gpu=" + id.text()));
    } else if (!count.is("0")) {
      add(request, "--gpus", "all");
      if (!count.is("all") && !count.is("-1")) {
        stack.warnNoEffect(
            count, "in a swarm, so a task gets all GPUs of its node: use device_ids");
      }
    }
    request.get("capabilities").items().stream()
        .filter(capability -> !List.of("gpu", "compute", "utility").contains(capability.text()))
        .forEach(other -> stack.warnNoEffect(other, "in a swarm: set NVIDIA_DRIVER_CAPABILITIES"));
  }

  /** Validates each option separately, so that an error points to its line. */
  private void add(Value at, String name, String value) {
    String word = value.matches("[^\\s'\"]*") ? value : "'" + value.replace("'", "'\"'\"'") + "'";
    String option = (name + " " + word).strip();
    if (DEFAULT.matcher(option).matches()) {
      stack.info(at, "is left to the engine, whose default it is");
      return;
    }
    ServiceSpec probeSpec =
        Body.of("Labels", Map.of(Label.RUN.key(), option)).as(ServiceSpec.class);
    Labels.faults(probeSpec)
        .forEach(fault -> stack.error(at, "is not supported: " + fault.reason()));
    Optional<RunOptions> parsed = Labels.policies(probeSpec).run();
    parsed.ifPresent(_ -> options.add(option));
    if (parsed.filter(RunOptions::needOptIn).isPresent()) {
      stack.info(at, "runs only on nodes with the label " + RunOptions.OPT_IN_LABEL);
    }
  }
}
