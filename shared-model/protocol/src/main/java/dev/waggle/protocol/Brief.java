package dev.waggle.protocol;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.ContainerStatus;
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
public final class Brief {
  /** The maximum length of a text, such as an engine error. */
  public static final int TEXT = 2_000;

  /** The maximum total length of a list's entries, such as an engine's plugins. */
  private static final int LIST = 16_000;

  /** The overhead of a list entry, in characters. */
  private static final int ENTRY = 16;

  /** The size of a published port, which is reported once for IPv4 and once for IPv6. */
  private static final int PORT = 2 * 64;

  /** The maximum length of a node's standalone containers (about 300), to fit a heartbeat. */
  private static final int GUESTS = 96_000;

  private static final int ADDRESSES = 16;

  /** The maximum total length of a task's anonymous volume names (about 50). */
  private static final int MAX_VOLUME_CHARS = 4_000;

  /** PEM certificates are the only value that may contain line breaks. */
  private static final Pattern PEM =
      Pattern.compile(
          "(?:-----BEGIN CERTIFICATE-----\\n[A-Za-z0-9+/=\\n]++-----END CERTIFICATE-----\\n?)++");

  private Brief() {}

  /** Returns the text as one line, truncated if it is too long. */
  public static String text(String said) {
    return Printable.line(Printable.cut(said, TEXT));
  }

  /** Limits a task's status. Each of the service's published {@code ports} raises the limit. */
  public static TaskStatus status(TaskStatus said, int ports) {
    int room = LIST + ports * PORT;
    return new TaskStatus(
        said.timestamp(),
        said.state(),
        said.message().map(Brief::text),
        said.err().map(PayloadErrors::withoutContent).map(Brief::text),
        said.containerStatus().map(Brief::container),
        new PortStatus(
            said.portStatus().ports().map(all -> fitting(plain(all), room, Brief::size))));
  }

  private static ContainerStatus container(ContainerStatus said) {
    return new ContainerStatus(
        text(said.containerId()),
        said.pid(),
        said.exitCode(),
        said.bookkeeping()
            .map(
                own ->
                    fitting(plain(own.volumes()), MAX_VOLUME_CHARS, name -> ENTRY + name.length()))
            .filter(names -> !names.isEmpty())
            .map(ContainerStatus.Bookkeeping::new));
  }

  public static Hello hello(Hello said) {
    return new Hello(
        said.format(),
        said.nodeId(),
        text(said.processId()),
        said.bootId().map(Brief::text),
        said.probeAddress().map(Brief::text),
        description(said.description()),
        said.life(),
        said.trust().map(Brief::text),
        said.readsFormat(),
        said.table().filter(TableDigest::isWellFormed));
  }

  /** Limits a network report, and adds a warning to it if containers or subnets were dropped. */
  public static NetworkReport network(NetworkReport said) {
    List<MemberRow> guests = fitting(said.guests(), GUESTS, guest -> guest.toString().length());
    List<String> used = fitting(said.used(), subnet -> ENTRY + subnet.length());
    List<String> troubles = new ArrayList<>();
    if (guests.size() < said.guests().size()) {
      troubles.add(
          "other nodes know only "
              + guests.size()
              + " of the standalone containers attached here: run the rest on other nodes");
    }
    if (used.size() < said.used().size()) {
      troubles.add(
          "new networks avoid only "
              + used.size()
              + " of this host's subnets: create them with --subnet");
    }
    said.troubles().forEach(trouble -> troubles.add(text(trouble)));
    return new NetworkReport(
        said.form(),
        said.lack().map(Brief::text),
        text(said.address()),
        said.mtu(),
        used,
        said.tunnelKey().map(Brief::text),
        guests,
        fitting(troubles, trouble -> ENTRY + trouble.length()),
        said.applied(),
        said.otherAddresses().stream().limit(ADDRESSES).map(Brief::text).toList(),
        fitting(said.stopping(), id -> ENTRY + id.length()),
        said.leases(),
        used.stream().filter(Set.copyOf(said.shared())::contains).toList());
  }

  private static NodeDescription description(NodeDescription said) {
    return new NodeDescription(
        said.hostname().map(Brief::text),
        new Platform(
            said.platform().architecture().map(Brief::text),
            said.platform().os().map(Brief::text),
            extra(said.platform().extra())),
        resources(said.resources()),
        engine(said.engine()),
        String.valueOf(said.tlsInfo()).length() <= LIST ? tls(said.tlsInfo()) : TlsInfo.EMPTY,
        said.csiInfo().map(all -> fitting(plain(all), (CsiInfo one) -> one.toString().length())));
  }

  private static TlsInfo tls(TlsInfo said) {
    return new TlsInfo(
        said.trustRoot().map(root -> PEM.matcher(root).matches() ? root : Printable.line(root)),
        said.certIssuerSubject().map(Printable::line),
        said.certIssuerPublicKey().map(Printable::line));
  }

  private static Resources resources(Resources said) {
    return new Resources(
        said.nanoCpus(),
        said.memoryBytes(),
        said.genericResources()
            .map(all -> fitting(plain(all), (GenericResource one) -> one.toString().length())),
        extra(said.extra()));
  }

  private static EngineDescription engine(EngineDescription said) {
    return new EngineDescription(
        said.engineVersion().map(Brief::text),
        said.labels().map(Brief::labels),
        said.plugins()
            .map(
                all ->
                    fitting(plain(all), one -> ENTRY + one.type().length() + one.name().length())));
  }

  private static Map<String, String> labels(Map<String, String> said) {
    Map<String, String> kept = new LinkedHashMap<>();
    fitting(
            List.copyOf(said.entrySet()),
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
        + port.extra().toString().length();
  }

  private static int length(Optional<String> text) {
    return text.map(String::length).orElse(0);
  }

  private static Extra extra(Extra said) {
    return said.toString().length() <= TEXT && isPlain(said) ? said : Extra.NONE;
  }

  private static <T> List<T> plain(List<T> all) {
    return all.stream().filter(Brief::isPlain).toList();
  }

  /** Unknown fields are kept as JSON, where a control character appears as a backslash escape. */
  private static boolean isPlain(Object entry) {
    String text = entry.toString();
    return Printable.is(text) && text.indexOf('\\') < 0;
  }

  private static <T> List<T> fitting(List<T> all, ToIntFunction<T> size) {
    return fitting(all, LIST, size);
  }

  /** Returns the entries that fit into {@code room}, in their order. */
  private static <T> List<T> fitting(List<T> all, int room, ToIntFunction<T> size) {
    List<T> kept = new ArrayList<>();
    int left = room;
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
