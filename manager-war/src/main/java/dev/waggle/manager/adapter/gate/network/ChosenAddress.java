package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.http.JsonTree;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The mark of an endpoint whose address the gate chose, not the user. It is a driver option, which
 * the engine stores with the endpoint and a bridge ignores.
 */
final class ChosenAddress {
  private static final String OPTIONS = "DriverOpts";
  private static final String MARK = "dev.waggle.chosen-address";

  private ChosenAddress() {}

  static void mark(Map<String, @Nullable Object> endpoint, String ip) {
    Map<String, @Nullable Object> options = JsonTree.object(endpoint.get(OPTIONS));
    options.put(MARK, ip);
    endpoint.put(OPTIONS, options);
  }

  static boolean isMarked(Map<String, @Nullable Object> endpoint) {
    return Attachment.addressOf(endpoint)
        .filter(JsonTree.text(endpoint, OPTIONS, MARK)::equals)
        .isPresent();
  }

  static void unmark(Map<String, @Nullable Object> endpoint) {
    Map<String, @Nullable Object> options = JsonTree.object(endpoint.get(OPTIONS));
    if (options.remove(MARK) != null) {
      endpoint.put(OPTIONS, options.isEmpty() ? null : options);
    }
  }

  /** A copy of the settings that asks for no address. */
  static Map<String, @Nullable Object> withoutAddress(Map<String, @Nullable Object> endpoint) {
    Map<String, @Nullable Object> settings = JsonTree.object(endpoint);
    Map<String, @Nullable Object> ipam = JsonTree.object(settings.get("IPAMConfig"));
    ipam.remove("IPv4Address");
    ipam.remove(PairedAddress.FIELD);
    settings.put("IPAMConfig", ipam.isEmpty() ? null : ipam);
    unmark(settings);
    return settings;
  }
}
