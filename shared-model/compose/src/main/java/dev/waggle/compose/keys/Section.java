package dev.waggle.compose.keys;

import static dev.waggle.compose.keys.Key.include;
import static dev.waggle.compose.keys.Key.key;
import static dev.waggle.compose.keys.Key.keys;
import static dev.waggle.compose.keys.KeyType.Special.COMMAND;
import static dev.waggle.compose.keys.KeyType.Special.HOSTS;
import static dev.waggle.compose.keys.KeyType.Special.PAIRS;
import static dev.waggle.compose.keys.KeyType.listOf;
import static dev.waggle.compose.keys.KeyType.oneOf;
import static dev.waggle.compose.keys.KeyType.oneOrList;
import static dev.waggle.compose.keys.Scalar.BYTES;
import static dev.waggle.compose.keys.Scalar.CONSTRAINT;
import static dev.waggle.compose.keys.Scalar.COUNT;
import static dev.waggle.compose.keys.Scalar.CPUS;
import static dev.waggle.compose.keys.Scalar.DURATION;
import static dev.waggle.compose.keys.Scalar.FLAG;
import static dev.waggle.compose.keys.Scalar.IMAGE;
import static dev.waggle.compose.keys.Scalar.INTEGER;
import static dev.waggle.compose.keys.Scalar.MEMORY;
import static dev.waggle.compose.keys.Scalar.MODE;
import static dev.waggle.compose.keys.Scalar.NAME;
import static dev.waggle.compose.keys.Scalar.PORTS;
import static dev.waggle.compose.keys.Scalar.RATIO;
import static dev.waggle.compose.keys.Scalar.TEXT;

import dev.waggle.compose.keys.Export.Format;
import dev.waggle.model.site.Site;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The table of all Compose keys. A constant has the keys of one mapping, in the order in which the
 * export writes them. It stands before the sections that use it, so {@link #FILE} is the last.
 */
public enum Section implements KeyType {
  HEALTHCHECK(
      key("test", COMMAND).exportFrom("Test"),
      key("interval", DURATION).field("Interval"),
      key("timeout", DURATION).field("Timeout"),
      key("retries", COUNT).field("Retries"),
      key("start_period", DURATION).field("StartPeriod"),
      key("start_interval", DURATION).field("StartInterval"),
      key("disable", FLAG)),

  ULIMIT(
      key("soft", INTEGER).required().field("Soft"), key("hard", INTEGER).required().field("Hard")),

  CREDENTIAL_SPEC(
      key("file", TEXT).field("File").omitDefault(""),
      key("registry", TEXT).field("Registry").omitDefault(""),
      key("config").refused("it is for Windows, so remove credential_spec")),

  BIND(
      key("propagation", oneOf("private", "rprivate", "shared", "rshared", "slave", "rslave"))
          .field("Propagation"),
      key("create_host_path", FLAG).field("CreateMountpoint").droppedByDocker(),
      key("recursive", oneOf("enabled", "disabled", "writable", "readonly"))
          .exportFrom(".", Format.RECURSION)
          .omitDefault("")
          .droppedByDocker(),
      key("selinux").noEffect("label the path on the nodes")),

  VOLUME_OPTIONS(
      key("nocopy", FLAG).field("NoCopy"),
      key("subpath", TEXT).field("Subpath"),
      key("labels", PAIRS).droppedByDocker()),

  TMPFS(key("size", BYTES).field("SizeBytes"), key("mode", MODE).field("Mode").droppedByDocker()),

  MOUNT(
      key("type", TEXT).required().field("Type"),
      key("source", TEXT).field("Source").exportFrom(".", Format.MOUNT_SOURCE).omitDefault(""),
      key("target", TEXT).required().field("Target"),
      key("read_only", FLAG).field("ReadOnly"),
      key("consistency", TEXT).field("Consistency"),
      key("bind", BIND).exportFrom("BindOptions"),
      key("volume", VOLUME_OPTIONS).exportFrom("VolumeOptions").omitDefault(Map.of()),
      key("tmpfs", TMPFS).exportFrom("TmpfsOptions"),
      key("image").noEffect()),

  TARGET_FILE(
      key("target", TEXT).field("Name"),
      key("uid", TEXT).field("UID").omitDefault(0),
      key("gid", TEXT).field("GID").omitDefault(0),
      key("mode", MODE).field("Mode").omitDefault(0444)),

  SECRET_REFERENCE(
      key("source", NAME).required().exportFrom("SecretName", Format.SECRET_NAME),
      include(TARGET_FILE, "File")),

  CONFIG_REFERENCE(
      key("source", NAME).required().exportFrom("ConfigName", Format.CONFIG_NAME),
      include(TARGET_FILE, "File")),

  /** The keys of a service whose fields are those of {@code ContainerSpec}. */
  CONTAINER(
      key("entrypoint", COMMAND).exportFrom("Command"),
      key("command", COMMAND).exportFrom("Args"),
      key("environment", PAIRS).exportFrom("Env"),
      labels(),
      key("hostname", TEXT).field("Hostname"),
      key("working_dir", TEXT).field("Dir"),
      key("user", TEXT).field("User"),
      key("group_add", listOf(TEXT)).field("Groups"),
      key("init", FLAG).field("Init"),
      key("tty", FLAG).field("TTY"),
      key("stdin_open", FLAG).field("OpenStdin"),
      key("read_only", FLAG).field("ReadOnly"),
      key("isolation", TEXT).field("Isolation").omitDefault("default"),
      key("stop_signal", TEXT).field("StopSignal"),
      key("stop_grace_period", DURATION).field("StopGracePeriod"),
      key("healthcheck", HEALTHCHECK).exportFrom("Healthcheck"),
      key("extra_hosts", HOSTS).exportFrom("Hosts", Format.HOST_LINES),
      key("dns", oneOrList(TEXT)).field("DNSConfig.Nameservers"),
      key("dns_search", oneOrList(TEXT)).field("DNSConfig.Search"),
      key("dns_opt", listOf(TEXT)).field("DNSConfig.Options"),
      key("sysctls", PAIRS).field("Sysctls"),
      key("cap_add", listOf(TEXT)).exportFrom("CapabilityAdd"),
      key("cap_drop", listOf(TEXT)).exportFrom("CapabilityDrop"),
      key("ulimits", new ByName(new Either(INTEGER, ULIMIT)))
          .exportFrom("Ulimits", Format.ULIMITS_BY_NAME),
      key("oom_score_adj", INTEGER).field("OomScoreAdj").droppedByDocker(),
      key("credential_spec", CREDENTIAL_SPEC).exportFrom("Privileges.CredentialSpec"),
      key("volumes", listOf(MOUNT)).exportFrom("Mounts", Format.MOUNTS),
      key("tmpfs", oneOrList(TEXT)).droppedByDocker(),
      key("secrets", listOf(SECRET_REFERENCE)).exportFrom("Secrets"),
      key("configs", listOf(CONFIG_REFERENCE)).exportFrom("Configs")),

  GPU(
      keys(listOf(TEXT), "capabilities", "device_ids"),
      keys(TEXT, "driver", "count"),
      key("options").noEffect()),

  PREFERENCE(key("spread", TEXT).field("Spread.SpreadDescriptor")),

  PLACEMENT(
      key("constraints", listOf(CONSTRAINT)).field("Constraints"),
      key("preferences", listOf(PREFERENCE)).field("Preferences"),
      key("max_replicas_per_node", COUNT).field("MaxReplicas")),

  DISCRETE(
      key("kind", TEXT).required().field("Kind"), key("value", COUNT).required().field("Value")),

  GENERIC(key("discrete_resource_spec", DISCRETE).required().field("DiscreteResourceSpec")),

  LIMITS(
      key("cpus", CPUS).field("NanoCPUs"),
      key("memory", MEMORY).field("MemoryBytes"),
      key("pids", INTEGER).field("Pids")),

  RESERVATIONS(
      key("cpus", CPUS).field("NanoCPUs"),
      key("memory", MEMORY).field("MemoryBytes"),
      key("generic_resources", listOf(GENERIC)).field("GenericResources"),
      key("devices", listOf(GPU))),

  RESOURCES(
      key("limits", LIMITS).field("Limits"),
      key("reservations", RESERVATIONS).field("Reservations")),

  RESTART_POLICY(
      key("condition", oneOf("any", "on-failure", "none", "always", "unless-stopped", "no"))
          .exportFrom("Condition"),
      key("delay", DURATION).field("Delay"),
      key("max_attempts", COUNT).field("MaxAttempts").omitDefault(0),
      key("window", DURATION).field("Window")),

  UPDATE_CONFIG(
      key("parallelism", COUNT).field("Parallelism"),
      key("delay", DURATION).field("Delay"),
      key("failure_action", oneOf("pause", "continue", "rollback"))
          .field("FailureAction")
          .omitDefault("pause"),
      key("monitor", DURATION).field("Monitor"),
      key("max_failure_ratio", RATIO).field("MaxFailureRatio").omitDefault(0),
      key("order", oneOf("stop-first", "start-first")).field("Order").omitDefault("stop-first")),

  DEPLOY(
      key("mode", oneOf("replicated", "global", "replicated-job", "global-job"))
          .exportFrom("Mode", Format.SERVICE_MODE)
          .omitDefault("replicated"),
      key("replicas", COUNT).exportFrom("Mode", Format.REPLICAS).omitDefault(""),
      labels(),
      key("endpoint_mode", oneOf("vip", "dnsrr"))
          .exportFrom("EndpointSpec.Mode")
          .omitDefault("vip"),
      key("placement", PLACEMENT).exportFrom("TaskTemplate.Placement").omitDefault(Map.of()),
      key("resources", RESOURCES).exportFrom("TaskTemplate.Resources").omitDefault(Map.of()),
      key("restart_policy", RESTART_POLICY).exportFrom("TaskTemplate.RestartPolicy"),
      key("update_config", UPDATE_CONFIG).exportFrom("UpdateConfig"),
      key("rollback_config", UPDATE_CONFIG).exportFrom("RollbackConfig")),

  PORT(
      key("target", PORTS).required().exportFrom("TargetPort"),
      key("published", PORTS).exportFrom("PublishedPort"),
      key("protocol", oneOf("tcp", "udp", "sctp")).exportFrom("Protocol").omitDefault("tcp"),
      key("mode", oneOf("ingress", "host")).exportFrom("PublishMode").omitDefault("ingress"),
      key("name", NAME).exportFrom("Name", Format.PORT_NAME),
      key("host_ip", TEXT),
      key("app_protocol").noEffect()),

  ATTACHMENT(
      key("aliases", listOf(TEXT)).exportFrom("Aliases").omitDefault(List.of()),
      key("driver_opts", PAIRS).field("DriverOpts"),
      key("ipv4_address", "ipv6_address").noEffect("reach the service by its name"),
      key("interface_name", TEXT),
      key("link_local_ips", "mac_address", "priority", "gw_priority").noEffect()),

  SITE(
      key("host", TEXT).required(),
      key("port", COUNT).required(),
      keys(TEXT, "check", "grace"),
      key("protocol", oneOf("http", "https", "grpc")),
      key("middlewares", oneOrList(TEXT))),

  DEPENDENCY(
      key(
          "condition",
          oneOf("service_started", "service_healthy", "service_completed_successfully")),
      keys(FLAG, "required", "restart")),

  LOGGING(key("driver", TEXT).field("Name"), key("options", PAIRS).field("Options")),

  DEVICE(key("source", TEXT).required(), keys(TEXT, "target", "permissions")),

  /** Checked only if the service is built. */
  BUILD(
      keys(TEXT, "context", "dockerfile", "dockerfile_inline", "target", "network", "isolation"),
      keys(PAIRS, "args", "labels", "ssh", "additional_contexts"),
      keys(FLAG, "pull", "no_cache", "privileged"),
      keys(oneOrList(TEXT), "cache_from", "cache_to", "no_cache_filter"),
      keys(oneOrList(TEXT), "entitlements", "platforms"),
      key("shm_size", BYTES),
      key("secrets", listOf(SECRET_REFERENCE)),
      key("extra_hosts", HOSTS),
      key("ulimits", new ByName(new Either(INTEGER, ULIMIT))),
      key("tags", "provenance", "sbom")
          .noEffect("they need a registry, so remove the key, or push the image yourself")),

  /** A key that the loader copies to a field belongs in {@link #CONTAINER}. */
  SERVICE(
      key("image", IMAGE).exportFrom(".", Format.IMAGE_AS_WRITTEN),
      include(CONTAINER, "TaskTemplate.ContainerSpec"),
      key("ports", listOf(PORT)).exportFrom("EndpointSpec.Ports"),
      key("networks", new ByName(ATTACHMENT)).exportFrom(".", Format.ATTACHMENTS),
      key("logging", LOGGING).exportFrom("TaskTemplate.LogDriver"),
      key("deploy", DEPLOY).exportFrom(".").omitDefault(Map.of()),
      keys(NAME, "network_mode", "container_name").droppedByDocker(),
      key("expose", listOf(TEXT)),
      key(Site.KEY, oneOrList(SITE)),
      key("depends_on", new ByName(DEPENDENCY)),
      key("build", "links", "extends", "profiles", "env_file", "label_file"),
      key("platform").advice("use the constraint node.platform.arch"),
      key("pull_policy").advice(Section.TAG_IS_RESOLVED),
      // The same keys under deploy win.
      key("restart", TEXT),
      key("scale", COUNT),
      key("cpus", CPUS),
      keys(MEMORY, "mem_limit", "mem_reservation"),
      key("pids_limit", INTEGER),
      // A new order of these would change the label, and so restart tasks.
      key("privileged", FLAG).runOption("--privileged").droppedByDocker(),
      key("shm_size", TEXT).runOption("--shm-size").droppedByDocker(),
      key("security_opt", listOf(TEXT)).runOption("--security-opt").droppedByDocker(),
      key("devices", listOf(new Either(TEXT, DEVICE))).runOption("--device").droppedByDocker(),
      key("runtime", TEXT).runOption("--runtime"),
      key("device_cgroup_rules", listOf(TEXT)).runOption("--device-cgroup-rule"),
      key("pid", TEXT).runOption("--pid").droppedByDocker(),
      key("ipc", TEXT).runOption("--ipc").droppedByDocker(),
      key("userns_mode", TEXT).runOption("--userns").droppedByDocker(),
      key("cgroup", TEXT).runOption("--cgroupns"),
      key("cgroupns_mode", TEXT).runOption("--cgroupns").droppedByDocker(),
      key("gpus", oneOrList(new Either(TEXT, GPU))),
      // No effect.
      key("annotations").noEffect("use labels"),
      key("attach", "develop")
          .noEffect("remove it, or move it to a file that only docker compose reads"),
      key("blkio_config", "cgroup_parent", "mac_address", "storage_opt", "uts").noEffect(),
      key("cpu_count", "cpu_percent", "cpu_period", "cpu_quota", "cpu_shares", "cpuset")
          .noEffect("use cpus"),
      key("cpu_rt_period", "cpu_rt_runtime").noEffect(),
      key("domainname").noEffect("write the whole name in hostname"),
      key("external_links")
          .noEffect("put both on one external network, where they find each other by name"),
      key("mem_swappiness", "memswap_limit", "oom_kill_disable")
          .noEffect("remove it, and limit memory with mem_limit"),
      key("pull_refresh_after").noEffect(Section.TAG_IS_RESOLVED),
      // Refused.
      key("volumes_from").refused("mount the same named volumes in both services"),
      key("pre_start")
          .refused("make it a service, and depend on it with service_completed_successfully"),
      key("post_start", "pre_stop").refused("run the command from the entrypoint"),
      key("provider", "models").refused(Section.RUN_AS_SERVICE),
      key("use_api_socket").refused("mount /var/run/docker.sock")),

  EXTERNAL(key("name", NAME)),

  /** The keys that networks, volumes, secrets and configs all have. */
  DEFINITION(key("name", NAME), key("external", new Either(FLAG, EXTERNAL)), labels()),

  POOL(
      key("subnet", TEXT).field("Subnet").omitDefault(""),
      key("ip_range", TEXT).field("IPRange").omitDefault(""),
      key("gateway", TEXT).field("Gateway").omitDefault(""),
      key("aux_addresses", PAIRS).field("AuxiliaryAddresses").omitDefault(Map.of())),

  IPAM(
      key("driver", TEXT).exportFrom("Driver").omitDefault(""),
      key("config", listOf(POOL)).exportFrom("Config").omitDefault(List.of()),
      key("options").noEffect()),

  NETWORK(
      key("driver", TEXT).field("Driver").omitDefault("overlay"),
      key("driver_opts", PAIRS).field("Options").omitDefault(Map.of()),
      key("internal", FLAG).field("Internal").omitDefault(false),
      key("attachable", FLAG).field("Attachable").omitDefault(false),
      key("enable_ipv4", FLAG),
      key("enable_ipv6", FLAG).exportFrom("EnableIPv6").omitDefault(false),
      key("ipam", IPAM).exportFrom("IPAM").omitDefault(Map.of()),
      include(DEFINITION, ".")),

  VOLUME(
      key("driver", TEXT).field("DriverConfig.Name"),
      key("driver_opts", PAIRS).field("DriverConfig.Options"),
      include(DEFINITION, ".")),

  SECRET(
      keys(TEXT, "file", "environment"),
      key("content")
          .refused("the Compose file is stored as it is written, so use file or environment"),
      key("template_driver", TEXT).field("Templating.Name"),
      key("driver", TEXT).field("Driver.Name"),
      key("driver_opts", PAIRS),
      include(DEFINITION, ".")),

  CONFIG(
      keys(TEXT, "file", "environment", "content"),
      key("template_driver", TEXT).field("Templating.Name"),
      include(DEFINITION, ".")),

  /** The top level of a Compose file. */
  FILE(
      key("services", new ByName(SERVICE)),
      key("networks", new ByName(NETWORK)),
      key("volumes", new ByName(VOLUME)),
      key("secrets", new ByName(SECRET)),
      key("configs", new ByName(CONFIG)),
      key("name", "version", "include"),
      key("models").refused(Section.RUN_AS_SERVICE));

  private static final String RUN_AS_SERVICE =
      "run it as a service with an image, or pass its address in environment";
  private static final String TAG_IS_RESOLVED =
      "each deploy looks the tag up. Write missing to keep the deployed image, or see --resolve-image";

  public final List<Key> rows;

  /** The row of each key, in the same order, with the keys of included sections. */
  public final Map<String, Key> byName;

  Section(Key... rows) {
    Map<String, Key> all = new LinkedHashMap<>();
    for (Key row : rows) {
      if (row.names().isEmpty() && row.type() instanceof Section included) {
        all.putAll(included.byName);
      }
      row.names().forEach(name -> all.put(name, row));
    }
    this.rows = List.of(rows);
    byName = Collections.unmodifiableMap(all);
  }

  public String advice(String name) {
    return Objects.requireNonNull(byName.get(name), name).advice();
  }

  private static Key labels() {
    return key("labels", PAIRS).exportFrom("Labels", Format.OWN_LABELS).omitDefault(Map.of());
  }
}
