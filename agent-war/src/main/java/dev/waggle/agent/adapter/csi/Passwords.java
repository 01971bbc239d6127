package dev.waggle.agent.adapter.csi;

import dev.waggle.model.spec.volume.MountVolume;
import dev.waggle.model.spec.volume.VolumeAccessMode;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.protocol.volume.VolumeOrder;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Masks secrets in plugin errors, which may quote the request and are shown to viewers. */
final class Passwords {
  private static final Pattern SECRET_KEY = Pattern.compile("(?i)pass|secret|token|key|credential");

  private Passwords() {}

  /** Masks each line of a secret separately, because the plugin may have escaped the newlines. */
  static String masked(String text, VolumeOrder order, Collection<String> secrets) {
    String rest = text;
    for (String line :
        Stream.concat(secrets.stream(), secretsInOptions(order))
            .flatMap(String::lines)
            .map(String::strip)
            .filter(one -> !one.isEmpty())
            .flatMap(one -> Stream.of(one, one.replace("\\", "\\\\").replace("\"", "\\\"")))
            .sorted(Comparator.comparing(String::length).reversed())
            .toList()) {
      rest = rest.replace(line, "*");
    }
    return rest;
  }

  private static Stream<String> secretsInOptions(VolumeOrder order) {
    VolumeOrder.Subject volume = order.volume();
    List<String> flags =
        volume
            .spec()
            .flatMap(VolumeSpec::accessMode)
            .flatMap(VolumeAccessMode::mountVolume)
            .flatMap(MountVolume::mountFlags)
            .orElse(List.of());
    return Stream.concat(
        flags.stream().flatMap(Passwords::secretsInFlags),
        Stream.of(volume.parameters(), volume.context(), order.publishContext())
            .flatMap(map -> map.entrySet().stream())
            .flatMap(one ->
                SECRET_KEY.matcher(one.getKey()).find()
                    ? Stream.of(one.getValue())
                    : secretsInFlags(one.getValue())));
  }

  private static Stream<String> secretsInFlags(String flags) {
    return Stream.of(flags.split(","))
        .map(flag -> flag.split("=", 2))
        .filter(pair -> pair.length == 2 && SECRET_KEY.matcher(pair[0]).find())
        .map(pair -> pair[1]);
  }
}
