package dev.waggle.agent.adapter.csi;

import static dev.waggle.agent.adapter.csi.Proto.EMPTY;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.model.spec.volume.MountVolume;
import dev.waggle.model.spec.volume.Topology;
import dev.waggle.model.spec.volume.VolumeAccessMode;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOrder.Subject;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The CSI calls for one operation on a volume (an order). Field numbers are those of {@code
 * csi.proto}, version 1. No request sets {@code readonly}: tasks share a mount, and drivers refuse
 * it. The task's bind mount is read-only instead.
 */
final class CsiCalls {
  /** Paths inside the plugin. Drivers that are packaged for Docker rely on them. */
  static final String PUBLISH_DIR = "/data/published/";

  private static final String STAGE_DIR = "/data/staged/";

  private static final int CONTROLLER_SERVICE = 1;
  private static final int CREATE_DELETE_VOLUME = 1;
  private static final int PUBLISH_UNPUBLISH_VOLUME = 2;
  private static final int STAGE_UNSTAGE_VOLUME = 1;

  private static final int SINGLE_NODE_WRITER = 1;
  private static final int SINGLE_NODE_READER_ONLY = 2;
  private static final int MULTI_NODE_READER_ONLY = 3;
  private static final int MULTI_NODE_SINGLE_WRITER = 4;
  private static final int MULTI_NODE_MULTI_WRITER = 5;

  private final Transport plugin;
  private final VolumeOrder order;
  private final Subject volume;
  private final Map<String, String> secrets;

  /** A request with only the volume id, the first field of all calls on a created volume. */
  private final Proto idRequest;

  /** Sends one call to the plugin. Throws {@link CsiFailure}. */
  interface Transport {
    Proto call(String method, Proto request);
  }

  CsiCalls(Transport plugin, VolumeOrder order, Map<String, String> secrets) {
    this.plugin = plugin;
    this.order = order;
    this.volume = order.volume();
    this.secrets = secrets;
    this.idRequest = EMPTY.with(1, volume.storageId());
  }

  static CsiInfo describe(Transport plugin, String name) {
    probe(plugin);
    Proto info = plugin.call("Node/NodeGetInfo", EMPTY);
    return new CsiInfo(
        Optional.of(name),
        Optional.of(required(info.text(1), "node id")),
        Optional.of(info.number(2)).filter(max -> max > 0),
        info.messages(3).findFirst().map(CsiCalls::topology));
  }

  VolumeOutcome carryOut() {
    probe(plugin);
    switch (order.action()) {
      case CREATE -> {
        return VolumeOutcome.done(order, Optional.of(create()), Map.of());
      }
      case ATTACH -> {
        return VolumeOutcome.done(order, Optional.empty(), attach());
      }
      case MOUNT -> mount();
      case UNMOUNT -> unmount();
      case DETACH ->
          callController(
              PUBLISH_UNPUBLISH_VOLUME,
              "ControllerUnpublishVolume",
              idRequest.with(2, order.storageNode()).with(3, secrets));
      case DELETE ->
          callController(CREATE_DELETE_VOLUME, "DeleteVolume", idRequest.with(2, secrets));
      case AWAIT, CONFIRM -> throw new AssertionError("not for a plugin: " + order);
    }
    return VolumeOutcome.done(order);
  }

  private static void probe(Transport plugin) {
    if (plugin.call("Identity/Probe", EMPTY).messages(1).anyMatch(ready -> ready.number(1) == 0)) {
      throw new CsiFailure("the plugin is not ready");
    }
  }

  /** Creates the volume. If the plugin cannot create volumes, the name serves as the id. */
  private VolumeDetails create() {
    VolumeSpec spec = volume.spec().orElseThrow();
    // The docker CLI always sends a capacity range and a topology, but CSI forbids empty ones.
    Stream<Proto> range =
        spec.capacityRange().stream()
            .map(bytes ->
                EMPTY
                    .with(1, bytes.requiredBytes().orElse(0L))
                    .with(2, bytes.limitBytes().orElse(0L)))
            .filter(CsiCalls::hasFields);
    Stream<Proto> topologyRequirement =
        spec.accessibilityRequirements().stream()
            .map(all ->
                EMPTY.with(1, topologies(all.requisite())).with(2, topologies(all.preferred())))
            .filter(CsiCalls::hasFields);
    Proto createdVolume =
        callController(
                CREATE_DELETE_VOLUME,
                "CreateVolume",
                EMPTY
                    .with(1, volume.name())
                    .with(2, range)
                    .with(3, capability())
                    .with(4, volume.parameters())
                    .with(5, secrets)
                    .with(7, topologyRequirement))
            .map(answer -> answer.message(1))
            .orElse(EMPTY.with(2, volume.name()));
    return new VolumeDetails(
        Optional.of(createdVolume.number(1)).filter(bytes -> bytes > 0),
        Optional.of(createdVolume.map(3)).filter(all -> !all.isEmpty()),
        Optional.of(required(createdVolume.text(2), "volume id")),
        Optional.of(createdVolume.messages(5).map(CsiCalls::topology).toList())
            .filter(all -> !all.isEmpty()));
  }

  private Map<String, String> attach() {
    return callController(
            PUBLISH_UNPUBLISH_VOLUME,
            "ControllerPublishVolume",
            idRequest
                .with(2, order.storageNode())
                .with(3, capability())
                .with(5, secrets)
                .with(6, volume.context()))
        .orElse(EMPTY)
        .map(1);
  }

  private void mount() {
    Proto request = idRequest.with(2, order.publishContext());
    if (supportsStaging()) {
      request = request.with(3, STAGE_DIR + volume.id());
      plugin.call(
          "Node/NodeStageVolume",
          request.with(4, capability()).with(5, secrets).with(6, volume.context()));
    }
    plugin.call(
        "Node/NodePublishVolume",
        request
            .with(4, PUBLISH_DIR + volume.id())
            .with(5, capability())
            .with(7, secrets)
            .with(8, volume.context()));
  }

  private void unmount() {
    plugin.call("Node/NodeUnpublishVolume", idRequest.with(2, PUBLISH_DIR + volume.id()));
    if (supportsStaging()) {
      plugin.call("Node/NodeUnstageVolume", idRequest.with(2, STAGE_DIR + volume.id()));
    }
  }

  /** Calls the controller service. Returns empty if the plugin lacks the capability. */
  private Optional<Proto> callController(int capability, String method, Proto request) {
    return hasCapability("Identity/GetPluginCapabilities", CONTROLLER_SERVICE)
            && hasCapability("Controller/ControllerGetCapabilities", capability)
        ? Optional.of(plugin.call("Controller/" + method, request))
        : Optional.empty();
  }

  private boolean supportsStaging() {
    return hasCapability("Node/NodeGetCapabilities", STAGE_UNSTAGE_VOLUME);
  }

  private boolean hasCapability(String method, int capability) {
    return plugin
        .call(method, EMPTY)
        .messages(1)
        .anyMatch(one -> one.message(1).number(1) == capability);
  }

  private Proto capability() {
    VolumeSpec spec = volume.spec().orElseThrow();
    Proto mode = EMPTY.with(3, EMPTY.with(1, mode(spec)));
    Optional<MountVolume> mountVolume = spec.accessMode().flatMap(VolumeAccessMode::mountVolume);
    if (mountVolume.isEmpty()) {
      return mode.with(1, EMPTY);
    }
    Proto mount = EMPTY.with(1, mountVolume.get().fsType().orElse(""));
    for (String flag : mountVolume.get().mountFlags().orElse(List.of())) {
      mount = mount.with(2, flag);
    }
    return mode.with(2, mount);
  }

  private static int mode(VolumeSpec spec) {
    return switch (spec.sharing()) {
      case NONE -> SINGLE_NODE_WRITER;
      case READONLY -> spec.isSingleNode() ? SINGLE_NODE_READER_ONLY : MULTI_NODE_READER_ONLY;
      case ONEWRITER -> spec.isSingleNode() ? SINGLE_NODE_WRITER : MULTI_NODE_SINGLE_WRITER;
      case ALL -> spec.isSingleNode() ? SINGLE_NODE_WRITER : MULTI_NODE_MULTI_WRITER;
    };
  }

  private static Stream<Proto> topologies(Optional<List<Topology>> all) {
    return all.orElse(List.of()).stream()
        .map(one -> EMPTY.with(1, one.segments().orElse(Map.of())));
  }

  private static Topology topology(Proto message) {
    return new Topology(Optional.of(message.map(1)), Extra.NONE);
  }

  private static boolean hasFields(Proto message) {
    return message.fields().getSerializedSize() > 0;
  }

  private static String required(String text, String what) {
    if (text.isEmpty()) {
      throw new CsiFailure("the plugin's answer has no " + what);
    }
    return text;
  }
}
