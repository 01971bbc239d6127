package dev.waggle.protocol;

import dev.waggle.model.meta.Contents;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.PayloadErrors;
import dev.waggle.model.task.PortStatus;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.TableDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;

/**
 * Limits the size of what a node reports about itself and its tasks, because each manager keeps it
 * in memory for every task and node. Also removes control characters, because the reports reach
 * terminals: in a text they become spaces, and a list entry with one is dropped. Short, printable
 * values are unchanged, and all methods are idempotent.
 */
public final class ReportLimits {
  /** The maximum length of a text, such as an engine error. */
  public static final int MAX_TEXT = 2_000;

  /** The maximum total length of a list's entries, such as an engine's plugins. */
  private static final int MAX_LIST = 16_000;

  /** The overhead of a list entry, in characters. */
  private static final int ENTRY = 16;

  /** The size of a published port, which is reported once for IPv4 and once for IPv6. */
  private static final int PORT = 2 * 64;

  /** The maximum length of a node's standalone containers (about 300), to fit a heartbeat. */
  private static final int MAX_STANDALONE_CHARS = 96_000;

  private static final int MAX_ADDRESSES = 16;

  /** The maximum total length of a task's anonymous volume names (about 50). */
  private static final int MAX_VOLUME_CHARS = 4_000;

  /** PEM certificates are the only value that may contain line breaks. */
  private static final Pattern PEM =
      Pattern.compile(
          "(?:-----BEGIN CERTIFICATE-----\\n[A-Za-z0-9+/=\\n]++-----END CERTIFICATE-----\\n?)++");

  private ReportLimits() {}

  /** Returns the text as one line, truncated if it is too long. */
  public static String text(String reported) {
    return Printable.line(Printable.cut(reported, MAX_TEXT));
  }

  /** Limits a task's status. Each of the service's published {@code ports} raises the limit. */
  public static TaskStatus status(TaskStatus reported, int ports) {
    int budget = MAX_LIST + ports * PORT;
    return new TaskStatus(
        reported.timestamp(),
        reported.state(),
        reported.message().map(ReportLimits::text),
        reported.err().map(PayloadErrors::withoutContent).map(ReportLimits::text),
        reported.containerStatus().map(ReportLimits::container),
        new PortStatus(
            reported
                .portStatus()
                .ports()
                .map(all -> limit(clean(all), budget, ReportLimits::size))));
  }

  private static ContainerStatus container(ContainerStatus reported) {
    return new ContainerStatus(
            text(reported.containerId()),
            reported.pid(),
            reported.exitCode(),
            reported.bookkeeping())
        .withBookkeeping(own ->
            own.withVolumes(
                    limit(clean(own.volumes()), MAX_VOLUME_CHARS, name -> ENTRY + name.length()))
                .withListeners(own.listeners().filter(ReportLimits::fit)));
  }

  private static boolean fit(List<Listener> listeners) {
    return listeners.size() <= Listener.MAX_PER_TASK
        && listeners.stream().allMatch(one -> one.address().matches("[0-9a-f.:]{2,39}"));
  }

  public static Hello hello(Hello reported) {
    return new Hello(
        reported.format(),
        reported.nodeId(),
        text(reported.processId()),
        reported.bootId().map(ReportLimits::text),
        reported.probeAddress().map(ReportLimits::text),
        description(reported.description()),
        reported.epoch(),
        reported.trust().map(ReportLimits::text),
        reported.readsFormat(),
        reported.table().filter(TableDigest::isWellFormed),
        reported.version());
  }

  /** Limits a network report, and adds a warning to it if containers or subnets were dropped. */
  public static NetworkReport network(NetworkReport reported) {
    List<MemberRow> standalone =
        limit(reported.standaloneContainers(), MAX_STANDALONE_CHARS, Contents::size);
    List<String> used = limit(reported.used(), subnet -> ENTRY + subnet.length());
    List<String> troubles = new ArrayList<>();
    if (standalone.size() < reported.standaloneContainers().size()) {
      troubles.add(
          "other nodes know only "
              + standalone.size()
              + " of the standalone containers attached here: run the rest on other nodes");
    }
    if (used.size() < reported.used().size()) {
      troubles.add(
          "new networks avoid only "
              + used.size()
              + " of this host's subnets: create them with --subnet");
    }
    reported.troubles().forEach(trouble -> troubles.add(text(trouble)));
    return new NetworkReport(
        reported.mode(),
        reported.whyNotReady().map(ReportLimits::text),
        text(reported.address()),
        reported.mtu(),
        used,
        reported.tunnelKey().map(ReportLimits::text),
        standalone,
        limit(troubles, trouble -> ENTRY + trouble.length()),
        reported.applied(),
        reported.otherAddresses().stream().limit(MAX_ADDRESSES).map(ReportLimits::text).toList(),
        limit(reported.stopping(), id -> ENTRY + id.length()),
        reported.leases(),
        used.stream().filter(Set.copyOf(reported.shared())::contains).toList());
  }

  private static NodeDescription description(NodeDescription reported) {
    return new NodeDescription(
        reported.hostname().map(ReportLimits::text),
        new Platform(
            reported.platform().architecture().map(ReportLimits::text),
            reported.platform().os().map(ReportLimits::text),
            extra(reported.platform().extra())),
        resources(reported.resources()),
        engine(reported.engine()),
        Contents.size(reported.tlsInfo()) <= MAX_LIST ? tls(reported.tlsInfo()) : TlsInfo.EMPTY,
        reported.csiInfo().map(all -> limit(clean(all), Contents::size)));
  }

  private static TlsInfo tls(TlsInfo reported) {
    return new TlsInfo(
        reported.trustRoot().map(root -> PEM.matcher(root).matches() ? root : Printable.line(root)),
        reported.certIssuerSubject().map(Printable::line),
        reported.certIssuerPublicKey().map(Printable::line));
  }

  private static Resources resources(Resources reported) {
    return new Resources(
        reported.nanoCpus(),
        reported.memoryBytes(),
        reported.genericResources().map(all -> limit(clean(all), Contents::size)),
        extra(reported.extra()));
  }

  private static EngineDescription engine(EngineDescription reported) {
    return new EngineDescription(
        reported.engineVersion().map(ReportLimits::text),
        reported.labels().map(ReportLimits::labels),
        reported
            .plugins()
            .map(all ->
                limit(clean(all), one -> ENTRY + one.type().length() + one.name().length())));
  }

  private static Map<String, String> labels(Map<String, String> reported) {
    Map<String, String> kept = new LinkedHashMap<>();
    limit(
            List.copyOf(reported.entrySet()),
            (Map.Entry<String, String> one) ->
                ENTRY + one.getKey().length() + one.getValue().length())
        .forEach(one -> kept.put(Printable.line(one.getKey()), Printable.line(one.getValue())));
    return kept;
  }

  private static int size(PortConfig port) {
    return ENTRY
        + length(port.name())
        + length(port.protocol())
        + length(port.publishMode())
        + Contents.size(port.extra());
  }

  private static int length(Optional<String> text) {
    return text.map(String::length).orElse(0);
  }

  private static Extra extra(Extra reported) {
    return Contents.size(reported) <= MAX_TEXT && isClean(reported) ? reported : Extra.NONE;
  }

  private static <T> List<T> clean(List<T> all) {
    return all.stream().filter(ReportLimits::isClean).toList();
  }

  /** Unknown fields are kept as JSON, where a control character appears as a backslash escape. */
  private static boolean isClean(Object entry) {
    return Contents.allTexts(entry, text -> Printable.isSafe(text) && text.indexOf('\\') < 0);
  }

  private static <T> List<T> limit(List<T> all, ToIntFunction<T> size) {
    return limit(all, MAX_LIST, size);
  }

  /** Returns the entries that fit into {@code budget}, in their order. */
  private static <T> List<T> limit(List<T> all, int budget, ToIntFunction<T> size) {
    List<T> kept = new ArrayList<>();
    int left = budget;
    for (T one : all) {
      int needed = size.applyAsInt(one);
      if (needed <= left) {
        left -= needed;
        kept.add(one);
      }
    }
    return kept;
  }
}
