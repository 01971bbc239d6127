package dev.waggle.manager.core.rules.network;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The setting {@code encrypt}: a stack's new overlay gets the option {@code encrypted}. Every
 * version honours that option, and nothing asks the setting again once the network exists.
 */
public final class DefaultEncryption {
  private DefaultEncryption() {}

  public static boolean isOn(ClusterState state) {
    return state.cluster().stream()
        .anyMatch(
            cluster -> "on".equals(cluster.spec().labelsOrEmpty().get(OverlayLabels.ENCRYPT)));
  }

  public static ClusterSpec set(ClusterSpec spec, boolean on) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.compute(OverlayLabels.ENCRYPT, (_, _) -> on ? "on" : null);
    return spec.withLabels(Optional.of(labels));
  }

  /** Returns the spec to store. Any client's deploy is known by the label of its stack. */
  public static NetworkSpec applied(ClusterState state, NetworkSpec spec) {
    String choice = spec.labelsOrEmpty().get(OverlayLabels.ENCRYPT);
    return isOn(state) && spec.labelsOrEmpty().containsKey(Labels.STACK) && !"off".equals(choice)
        ? encrypted(spec)
        : spec;
  }

  /**
   * Returns what a file asks of an existing network. One that is silent on encryption accepts it,
   * whatever the setting is now.
   */
  public static NetworkSpec comparable(NetworkSpec wanted, NetworkSpec stored) {
    return isEncrypted(stored) ? encrypted(wanted) : wanted;
  }

  public static boolean isEncrypted(NetworkSpec spec) {
    return !NetworkSpecs.hasHostDriver(spec)
        && NetworkSpecs.options(spec.driverConfiguration()).containsKey(Overlay.ENCRYPTED);
  }

  private static NetworkSpec encrypted(NetworkSpec spec) {
    if (NetworkSpecs.hasHostDriver(spec)) {
      return spec;
    }
    Map<String, String> options = new TreeMap<>(NetworkSpecs.options(spec.driverConfiguration()));
    options.putIfAbsent(Overlay.ENCRYPTED, "");
    return spec.withDriverConfiguration(
        Optional.of(
            new Driver(
                spec.driverConfiguration().flatMap(Driver::name),
                Optional.of(options),
                Extra.NONE)));
  }
}
