package dev.waggle.json;

import java.util.Map;
import java.util.Set;

/** Derives the API's field names and encoding rules from the names of record components. */
final class FieldNames {
  private static final Map<String, String> ACRONYMS =
      Map.ofEntries(
          Map.entry("id", "ID"),
          Map.entry("uid", "UID"),
          Map.entry("gid", "GID"),
          Map.entry("pid", "PID"),
          Map.entry("os", "OS"),
          Map.entry("ip", "IP"),
          Map.entry("ips", "IPs"),
          Map.entry("ipam", "IPAM"),
          Map.entry("ipv4", "IPv4"),
          Map.entry("ipv6", "IPv6"),
          Map.entry("tls", "TLS"),
          Map.entry("tty", "TTY"),
          Map.entry("ca", "CA"),
          Map.entry("cas", "CAs"),
          Map.entry("csi", "CSI"),
          Map.entry("dns", "DNS"),
          Map.entry("url", "URL"),
          Map.entry("cpus", "CPUs"),
          Map.entry("selinux", "SELinux"));

  /** Fields whose name in the API or the stored format differs from the component's name. */
  private static final Map<String, String> EXCEPTIONS =
      Map.ofEntries(
          Map.entry("NetworkInspect.id", "Id"),
          Map.entry("NodeIdentity.listeners", "Doors"),
          Map.entry("NodeIdentity.raftMember", "Seat"),
          Map.entry("JoinGrant.raftMember", "Seat"),
          Map.entry("RenewGrant.raftMember", "Seat"),
          Map.entry("Hello.epoch", "Life"),
          Map.entry("LaterLife.epoch", "Life"),
          Map.entry("Restoration.originalManager", "Rival"),
          Map.entry("Bookkeeping.impairment", "Lapse"),
          Map.entry("Installed.dnsRedirect", "Detour"),
          Map.entry("Client.hasUplink", "WayOut"),
          Map.entry("LogQuery.selection", "Wish"),
          Map.entry("MemberRow.trafficState", "Duty"),
          Map.entry("Shape.trafficState", "Duty"),
          Map.entry("Patch.trafficState", "Duty"),
          Map.entry("Link.requester", "Asker"),
          Map.entry("End.requester", "Asker"),
          Map.entry("Reported.overlayReady", "Carries"),
          Map.entry("Reported.whyNotReady", "Lack"),
          Map.entry("Reported.standaloneContainers", "Guests"),
          Map.entry("NetworkReport.whyNotReady", "Lack"),
          Map.entry("NetworkReport.standaloneContainers", "Guests"),
          Map.entry("Bookkeeping.monitorPeriod", "Trial"),
          Map.entry("NodeIdentity.diskIdentity", "Place"),
          Map.entry("NetworkReport.mode", "Form"),
          Map.entry("NodeRow.suspect", "Doubted"),
          Map.entry("Impairment.engineUnreachable", "Blind"),
          Map.entry("LastTable.suspended", "Sealed"),
          Map.entry("Statuses.stopNotice", "Farewell"),
          Map.entry("EpochStatus.knowsLeader", "Led"),
          Map.entry("EpochStatus.foreignEpochs", "NotOurs"),
          Map.entry("NodeIdentity.foreignEpochs", "NotOurs"),
          Map.entry("PluginManifest.capabilities", "Implements"),
          Map.entry("InstalledPlugin.id", "Id"),
          Map.entry("InstalledPluginConfig.api", "Interface"));

  /** Fields that answers write as null when absent, as Docker does. */
  private static final Set<String> NULL_WHEN_ABSENT =
      Set.of(
          "Privileges.credentialSpec",
          "Privileges.selinuxContext",
          "Cluster.defaultAddrPool",
          "NetworkInspect.containers",
          "NetworkInspect.options",
          "NetworkInspect.labels",
          "NetworkIpam.options",
          "VolumeInspect.labels",
          "VolumeInspect.options",
          "NetworkIpam.config");

  /** Left out of answers when zero, false or empty, although always there in the model. */
  private static final Set<String> OMIT_WHEN_ZERO =
      Set.of(
          "Task.slot",
          "JobIteration.index",
          "ManagerStatus.leader",
          "NetworkAttachment.addresses",
          "UpdateStatus.message");

  /** Components with a number of Go's unsigned or short types; all others are 64 bits with sign. */
  private static final Map<String, String> NUMBER_TYPES =
      Map.ofEntries(
          Map.entry("replicas", "uint64"),
          Map.entry("maxConcurrent", "uint64"),
          Map.entry("totalCompletions", "uint64"),
          Map.entry("parallelism", "uint64"),
          Map.entry("maxAttempts", "uint64"),
          Map.entry("maxReplicas", "uint64"),
          Map.entry("forceUpdate", "uint64"),
          Map.entry("forceRotate", "uint64"),
          Map.entry("snapshotInterval", "uint64"),
          Map.entry("keepOldSnapshots", "uint64"),
          Map.entry("logEntriesForSlowFollowers", "uint64"),
          Map.entry("index", "uint64"),
          Map.entry("targetPort", "uint32"),
          Map.entry("publishedPort", "uint32"),
          Map.entry("subnetSize", "uint32"),
          Map.entry("dataPathPort", "uint32"),
          Map.entry("mode", "uint32"));

  private FieldNames() {}

  static String of(Class<?> record, String component) {
    String exception = EXCEPTIONS.get(record.getSimpleName() + "." + component);
    return exception != null ? exception : upperCamel(component);
  }

  /** {@code nanoCpus} is {@code NanoCPUs}: words begin at capitals. */
  static String upperCamel(String component) {
    StringBuilder name = new StringBuilder();
    int start = 0;
    for (int i = 1; i <= component.length(); i++) {
      if (i == component.length() || Character.isUpperCase(component.charAt(i))) {
        name.append(capitalize(component.substring(start, i)));
        start = i;
      }
    }
    return name.toString();
  }

  private static String capitalize(String text) {
    String lower = Character.toLowerCase(text.charAt(0)) + text.substring(1);
    String acronym = ACRONYMS.get(lower);
    return acronym != null ? acronym : Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  static boolean nullWhenAbsent(Class<?> record, String component) {
    return NULL_WHEN_ABSENT.contains(record.getSimpleName() + "." + component);
  }

  static boolean omitWhenZero(Class<?> record, String component) {
    return OMIT_WHEN_ZERO.contains(record.getSimpleName() + "." + component);
  }

  static String numberType(String component) {
    return NUMBER_TYPES.getOrDefault(component, "int64");
  }
}
