package dev.waggle.compose.convert;

import dev.waggle.json.EngineJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table of all Compose keys, with their types and API fields.
 *
 * <p>An entry is {@code NAMES TYPE [FIELD]}. The field is where the value goes in the API's body;
 * {@code =} is the key's own name. A key without a field has its own conversion code. {@code docker
 * stack deploy} ignores the keys marked with {@code ~}.
 *
 * <p>A type is a section, a {@link Scalar}, words with {@code |}, {@code pairs} ({@code KEY=VALUE}
 * or a mapping), {@code idle} (no effect, a warning) or {@code refused}. {@code T*} is a list,
 * {@code T+} a list or one item, and {@code T#} a mapping by names. {@code A/B} is B for a mapping,
 * else A. {@link ValueReader#read} also defines the types {@code command}, {@code hosts} and {@code
 * any}.
 */
final class Keys {
  private static final String TABLE =
      """
      root: services service#; networks network#; volumes volume#; secrets secret#
        configs config#; models refused; name,version,include any
      service: image image; hostname,user,stop_signal,isolation text =; working_dir text Dir
        init,tty,read_only flag =; stdin_open flag OpenStdin; stop_grace_period duration =
        sysctls pairs =; ~oom_score_adj integer =; group_add text* Groups
        dns text+ DNSConfig.Nameservers; dns_search text+ DNSConfig.Search
        dns_opt text* DNSConfig.Options; credential_spec credentials; logging logging
        command,entrypoint command; environment,labels pairs; cap_add,cap_drop text*
        extra_hosts hosts; ulimits integer/ulimit#; healthcheck health; deploy deploy
        restart text; scale count; cpus cpus; mem_limit,mem_reservation memory; pids_limit integer
        ports port*; expose text*; links any; x-waggle-site site+
        networks attachment#; ~network_mode,~container_name name
        volumes mount*; ~tmpfs text+; secrets,configs reference*; depends_on dependency#
        ~privileged flag; ~devices text/device*; device_cgroup_rules,~security_opt text*
        gpus text/gpu+; ~shm_size,runtime,~pid,~ipc,~userns_mode,cgroup,~cgroupns_mode text
        build,platform,pull_policy any; extends,profiles,env_file,label_file any
        annotations,attach,blkio_config,cgroup_parent,cpu_count,cpu_percent,cpu_period idle
        cpu_quota,cpu_rt_period,cpu_rt_runtime,cpu_shares,cpuset,develop,domainname idle
        external_links,mac_address,mem_swappiness,memswap_limit,oom_kill_disable idle
        pull_refresh_after,storage_opt,uts idle
        volumes_from,pre_start,post_start,pre_stop,provider,models,use_api_socket refused
      build: context,dockerfile,dockerfile_inline,target,network,isolation text; shm_size bytes
        args,labels,ssh,additional_contexts pairs; secrets reference*; pull,no_cache,privileged flag
        cache_from,cache_to,no_cache_filter,entitlements,platforms text+; extra_hosts hosts
        ulimits integer/ulimit#; tags,provenance,sbom idle
      site: host,check,grace text; port count; middlewares text+
      credentials: file,registry text =; config refused
      logging: driver text Name; options pairs =
      ulimit: soft,hard integer =
      health: test command; disable flag; retries count =
        interval,timeout,start_period,start_interval duration =
      dependency: condition service_started|service_healthy|service_completed_successfully
        required,restart flag
      device: source,target,permissions text
      gpu: capabilities,device_ids text*; driver,count text; options idle
      deploy: mode replicated|global|replicated-job|global-job; replicas count; labels pairs
        endpoint_mode vip|dnsrr; update_config,rollback_config update; resources resources
        restart_policy restart; placement placement
      update: parallelism count =; delay,monitor duration =; max_failure_ratio ratio =
        failure_action pause|continue|rollback =; order stop-first|start-first =
      resources: limits limits =; reservations reservations =
      limits: cpus cpus NanoCPUs; memory memory MemoryBytes; pids integer =
      reservations: cpus cpus NanoCPUs; memory memory MemoryBytes; generic_resources generic* =
        devices gpu*
      generic: discrete_resource_spec discrete =
      discrete: kind text =; value count =
      restart: condition any|on-failure|none|always|unless-stopped|no; delay,window duration =
        max_attempts count =
      placement: constraints constraint* =; preferences preference* =
        max_replicas_per_node count MaxReplicas
      preference: spread text Spread.SpreadDescriptor
      port: target,published ports; host_ip text; protocol tcp|udp|sctp; name name
        mode ingress|host; app_protocol idle
      attachment: aliases text*; driver_opts pairs =
        ipv4_address,ipv6_address,link_local_ips,mac_address,interface_name,priority,gw_priority idle
      mount: type,source,target,consistency text =; read_only flag =
        bind bind; volume mounted; tmpfs tmpfs; image idle
      bind: propagation private|rprivate|shared|rshared|slave|rslave =; selinux idle
        ~create_host_path flag CreateMountpoint; ~recursive enabled|disabled|writable|readonly
      mounted: nocopy flag NoCopy; subpath text =; ~labels pairs
      tmpfs: size bytes SizeBytes; ~mode mode =
      reference: source name; target text Name; uid,gid text =; mode mode =
      network: name name; external flag/external; labels pairs; driver text =; ipam ipam
        driver_opts pairs Options; internal,attachable flag =; enable_ipv4,enable_ipv6 flag
      ipam: driver text; config pool*; options idle
      pool: subnet,gateway,ip_range text =; aux_addresses pairs AuxiliaryAddresses
      volume: name name; external flag/external; labels pairs; driver text DriverConfig.Name
        driver_opts pairs DriverConfig.Options
      secret: name name; external flag/external; labels pairs; file,environment text
        template_driver text Templating.Name; driver text Driver.Name; driver_opts pairs
        content refused
      config: name name; external flag/external; labels pairs; file,environment,content text
        template_driver text Templating.Name
      external: name name
      """;

  /** Advice for each key that has no effect or is refused. */
  private static final String ADVICE =
      """
      volumes_from: mount the same named volumes in both services
      pre_start: make it a service, and depend on it with service_completed_successfully
      post_start,pre_stop: run the command from the entrypoint
      provider,models: run it as a service with an image, or pass its address in environment
      use_api_socket: mount /var/run/docker.sock
      config: it is for Windows, so remove credential_spec
      content: the Compose file is stored as it is written, so use file or environment
      external_links: put both on one external network, where they find each other by name
      annotations: use labels
      domainname: write the whole name in hostname
      mem_swappiness,memswap_limit,oom_kill_disable: remove it, and limit memory with mem_limit
      develop,attach: remove it, or move it to a file that only docker compose reads
      ipv4_address,ipv6_address: reach the service by its name
      platform: use the constraint node.platform.arch
      pull_policy,pull_refresh_after: each deploy looks the tag up, see --resolve-image
      cpu_count,cpu_percent,cpu_period,cpu_quota,cpu_shares,cpuset: use cpus
      tags,provenance,sbom: they need a registry, so remove the key, or push the image yourself
      selinux: label the path on the nodes
      """;

  private static final Map<String, Map<String, Key>> SECTIONS = parse();

  record Key(String type, String field, boolean droppedByDocker) {}

  private Keys() {}

  /** Returns the keys of a section, or an empty map for any other type. */
  static Map<String, Key> of(String section) {
    return SECTIONS.getOrDefault(section, Map.of());
  }

  /** Returns the advice for a key with a leading colon. */
  static String advice(String key) {
    return ADVICE
        .lines()
        .filter(row -> List.of(row.split(":")[0].split(",")).contains(key))
        .map(row -> row.substring(row.indexOf(':')))
        .findFirst()
        .orElse(": remove it");
  }

  private static Map<String, Map<String, Key>> parse() {
    Map<String, Map<String, Key>> sections = new HashMap<>();
    for (String row : TABLE.replace("\n  ", ";").split("\n")) {
      Map<String, Key> keys = new TreeMap<>();
      sections.put(row.split(":")[0], keys);
      for (String entry : row.split(":")[1].split(";")) {
        String[] words = entry.strip().split(" ");
        for (String marked : words[0].split(",")) {
          String name = marked.replace("~", "");
          String field = words.length < 3 ? "" : words[2].replace("=", fieldName(name));
          keys.put(name, new Key(words[1], field, !name.equals(marked)));
        }
      }
    }
    return sections;
  }

  private static String fieldName(String key) {
    return Stream.of(key.split("_")).map(EngineJson::fieldName).collect(Collectors.joining());
  }
}
