package dev.waggle.compose.convert;

import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.policy.Label;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the network attachments of services. Only networks in use are created. */
final class Networks {
  static final Pattern NAME = Pattern.compile("\\w[\\w.-]*");
  private static final Set<String> PREDEFINED = Set.of("host", "bridge", "none");

  /** A host in a command: after what announces one, or before a port. A URL's user is none. */
  private static final Pattern HOST =
      Pattern.compile(
          "(?<=//|@|/tcp/| -h ?|host[= ]|(?:curl|wget)[^|;&]{0,80} )[\\w.-]++(?![^ /]{0,80}@)"
              + "|(?<![\\w./-])[\\w.-]++(?=[: ]\\d)");

  private final Conversion stack;
  private final Links links;
  private final Map<String, Value> used = new TreeMap<>();

  Networks(Conversion stack, Links links) {
    this.stack = stack;
    this.links = links;
  }

  /** Returns the names that the file gives a service on its networks. */
  static Stream<String> names(String key, Value service) {
    return Stream.concat(
            Stream.of(key, service.text("container_name")),
            service.get("networks").entries().values().stream()
                .flatMap(use -> use.get("aliases").texts().stream()))
        .filter(NAME.asMatchPredicate())
        .distinct();
  }

  /**
   * Lets a task find itself by its service's names, as under Compose: the virtual IP cannot be
   * bound, and leads to no task before one is healthy. Replicas may look for each other by these
   * names, so they get only those that their health check calls. So does dnsrr, which is made for
   * that: a task keeps its names when the service grows.
   */
  void addOwnNames(String key, Value service, Map<String, String> labels) {
    Value replicas = service.get("deploy.replicas").or(service.get("scale"));
    boolean isAlone =
        (!replicas.isPresent() || replicas.is(1L))
            && !service.text("deploy.mode").startsWith("global")
            && !service.get("deploy.endpoint_mode").is("dnsrr")
            && !labels.containsKey(Label.AUTOSCALE.key());
    Value test = service.get("healthcheck.test");
    String command = test.text() + " " + String.join(" ", test.texts());
    Set<String> called =
        HOST.matcher(command.replaceAll("[\"']", ""))
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toSet());
    List<String> own =
        names(key, service)
            .filter(name -> called.contains(name) || (isAlone && !links.isShared(name)))
            .toList();
    if (!stack.isDocker() && !own.isEmpty() && !service.get("network_mode").isPresent()) {
      labels.putIfAbsent(Label.OWN_NAMES.key(), String.join(",", own));
    }
  }

  List<Body> attachments(String key, Value service) {
    Map<String, Value> networks = service.get("networks").entries();
    Value mode = service.get("network_mode");
    Value alias = service.get("container_name");
    if (mode.isPresent()) {
      if (!PREDEFINED.contains(mode.text())) {
        stack.error(
            mode,
            "must be host, bridge or none: join other services through networks. If that service is a VPN, this one's traffic then bypasses it");
      } else if (!networks.isEmpty()) {
        stack.error(mode, "cannot be combined with networks: remove one of them");
      }
      stack.warnNoEffect(alias, "with network_mode: remove one of them");
      return List.of(Body.of("Target", mode.text()));
    }
    if (alias.isPresent()) {
      stack.info(alias, "becomes a network alias; the swarm names the containers");
    }
    // An export has the labels of a site in place of its line, and must not gain the alias.
    String rule = TraefikLabels.ruleKey(TraefikLabels.declaredRouter(stack.scoped(key), 1));
    boolean isExport = service.get("deploy.labels").entries().containsKey(rule);
    List<Body> attachments = new ArrayList<>();
    (networks.isEmpty() ? Map.of("default", Value.absent(service.node())) : networks)
        .forEach((network, use) -> attachments.add(attachment(network, use, key, alias, isExport)));
    if (!service.get(Site.KEY).items().isEmpty()
        && attachments.stream().noneMatch(one -> one.text("Target").equals(Site.NETWORK))) {
      // Without an alias: other stacks on this network may have a service of the same name.
      attachments.add(Body.of("Target", Site.NETWORK));
    }
    attachments.sort(Comparator.comparing(one -> one.text("Target")));
    return attachments;
  }

  private Body attachment(String key, Value use, String service, Value alias, boolean isExport) {
    Value network =
        key.equals("default")
            ? stack.root.get("networks.default")
            : stack.definition("networks", key, use);
    String name = nameOf(stack, key, network);
    if (!Conversion.isExternal(network)) {
      used.put(name, network);
    }
    List<String> aliases = new ArrayList<>(use.get("aliases").texts());
    stack.countSize(use.node(), service + alias.text());
    if (!PREDEFINED.contains(name)
        && !name.equals("default")
        && !(isExport && name.equals(Site.NETWORK))) {
      for (String linked : links.aliases(service, key)) {
        stack.countSize(use.node(), linked);
        if (!aliases.contains(linked) && !alias.is(linked)) {
          aliases.add(linked);
        }
      }
      aliases.add(service);
      if (alias.isPresent() && !aliases.contains(alias.text())) {
        aliases.add(alias.text());
      }
    }
    return withInterfaceName(use).put("Target", name).put("Aliases", aliases);
  }

  private Body withInterfaceName(Value use) {
    Value name = use.get("interface_name");
    if (!name.text().matches("(?!lo$)\\w[\\w.-]{0,14}")) {
      stack.warnNoEffect(
          name, "with this name: use up to 15 letters, digits, dots and dashes, but not lo");
      return use.body();
    }
    Map<String, String> options = use.get("driver_opts").pairs();
    options.put(NetworkAttachmentConfig.INTERFACE_NAME, name.text());
    return use.body().put("DriverOpts", options);
  }

  /** A swarm refuses a dot in a network's name. */
  static String nameOf(Conversion stack, String key, Value network) {
    return stack.name(Conversion.isExternal(network) ? key : key.replace(".", "_dot_"), network);
  }

  List<NetworkCreateRequest> used() {
    return used.entrySet().stream().map(one -> request(one.getKey(), one.getValue())).toList();
  }

  private NetworkCreateRequest request(String name, Value network) {
    stack.countObject(network);
    Body body = Body.of("Name", name).put("Labels", stack.labels(network)).put("Driver", "overlay");
    body.merge(network.body());
    Value driver = network.get("driver");
    if (driver.is("bridge") && stack.isDocker()) {
      stack.warning(driver, "a bridge does not connect nodes: use overlay, or --dialect compose");
    } else if (driver.is("bridge")) {
      stack.info(driver, "becomes overlay, which connects all nodes");
      body.put("Driver", "overlay");
    }
    List<Value> pools = network.get("ipam.config").items();
    body.put("EnableIPv6", network.get("enable_ipv6").json());
    if (network.get("enable_ipv4").is(false)) {
      stack.warnNoEffect(network.get("enable_ipv4"), "in a swarm, which needs IPv4: remove it");
    }
    new Refusals(stack).checkNetwork(name, network, pools);
    return body.put("IPAM.Driver", network.text("ipam.driver"))
        .put("IPAM.Config", pools.stream().map(Value::body).toList())
        .as(NetworkCreateRequest.class);
  }
}
