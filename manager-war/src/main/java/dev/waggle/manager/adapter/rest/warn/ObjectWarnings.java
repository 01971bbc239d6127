package dev.waggle.manager.adapter.rest.warn;

import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.api.NetworkIpam;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.cluster.RaftSettings;
import jakarta.ws.rs.core.Response;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The warnings about networks, nodes, secrets, configs and the swarm. */
public final class ObjectWarnings {
  private static final Logger LOG = System.getLogger(ObjectWarnings.class.getName());
  private static final Set<String> OVERLAY_OPTIONS =
      Set.of(Overlay.ENCRYPTED, Overlay.MTU, Overlay.VNI);

  private static final Map<String, Function<RaftSettings, Optional<Long>>> UNUSED_RAFT_SETTINGS =
      new TreeMap<>(
          Map.of(
              "KeepOldSnapshots", RaftSettings::keepOldSnapshots,
              "LogEntriesForSlowFollowers", RaftSettings::logEntriesForSlowFollowers,
              "ElectionTick", RaftSettings::electionTick,
              "HeartbeatTick", RaftSettings::heartbeatTick));

  private ObjectWarnings() {}

  /**
   * Adds the warnings as {@code Warning} headers, for Docker's answers that have no field for them.
   * The docker command shows no header, so they are logged too.
   */
  public static Response addTo(Response answer, List<String> warnings) {
    Response.ResponseBuilder builder = Response.fromResponse(answer);
    for (String text : warnings) {
      LOG.log(Level.WARNING, "a request was accepted, but {0}", text);
      builder.header("Warning", "299 - \"" + text + "\"");
    }
    return builder.build();
  }

  /** Returns warnings for unknown fields, for a spec whose known fields all have an effect. */
  public static List<String> unknown(Record sent) {
    return new IgnoredFields(sent).warnings();
  }

  /**
   * @param effective the request without the fields that the client's API version lacks
   */
  public static List<String> init(SwarmInitRequest sent, SwarmInitRequest effective) {
    IgnoredFields ignored = new IgnoredFields(sent);
    ignored.warnTooNew(sent, effective, Set.of());
    sent.spec().ifPresent(spec -> raft(ignored, spec, ClusterSpec.DEFAULT));
    return ignored.warnings();
  }

  public static List<String> payload(PayloadSpec sent) {
    IgnoredFields ignored = new IgnoredFields((Record) sent);
    ignored.warnIf(
        !sent.templating().flatMap(Driver::options).orElse(Map.of()).isEmpty(),
        "Templating.Options",
        "the driver golang has none");
    ignored.warnIf(
        sent instanceof SecretSpec secret
            && !secret.driver().flatMap(Driver::options).orElse(Map.of()).isEmpty(),
        "Driver.Options",
        "a plugin gets only the secret's name and labels");
    return ignored.warnings();
  }

  /** Checks the options of overlays only. The engine checks those of other drivers. */
  public static List<String> network(NetworkCreateRequest sent) {
    IgnoredFields ignored = new IgnoredFields(sent);
    if (Set.of("", OverlayLabels.DRIVER).contains(sent.driver().orElse(""))) {
      sent.options().orElse(Map.of()).keySet().stream()
          .filter(option -> !OVERLAY_OPTIONS.contains(option))
          .forEach(option -> ignored.warn("the option " + option, "overlays do not have it"));
      ignored.warnIf(
          !sent.ipam().flatMap(NetworkIpam::options).orElse(Map.of()).isEmpty(),
          "IPAM.Options",
          "the driver default has none");
    }
    return ignored.warnings();
  }

  /** Warns only about changed settings, because a client sends all of them back. */
  public static List<String> swarm(ClusterSpec sent, ClusterSpec before) {
    IgnoredFields ignored = new IgnoredFields(sent);
    raft(ignored, sent, before);
    return ignored.warnings();
  }

  private static void raft(IgnoredFields ignored, ClusterSpec sent, ClusterSpec before) {
    UNUSED_RAFT_SETTINGS.forEach((name, setting) -> {
      Optional<Long> value = sent.raft().flatMap(setting);
      ignored.warnIf(
          value.orElse(0L) != 0 && !value.equals(before.raft().flatMap(setting)),
          "Raft." + name,
          "it is only stored and shown");
    });
  }
}
