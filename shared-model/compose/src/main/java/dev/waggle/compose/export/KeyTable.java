package dev.waggle.compose.export;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps the fields of the API to Compose keys, for the export. */
final class KeyTable {
  /**
   * Each paragraph is a form: its name, then rows of key, path and optionally the value's form. A
   * value after {@code =} is the default, and is omitted. The key {@code <<} merges into its
   * parent, and the path {@code .} is the object itself. {@link ComposeWriter} has the remaining
   * forms.
   */
  private static final String TABLE =
      """
      service
      image . image; << TaskTemplate.ContainerSpec container; ports EndpointSpec.Ports port
      << . attachments; logging TaskTemplate.LogDriver logging; deploy . deploy ={}

      container
      entrypoint Command; command Args; environment Env; labels Labels labels ={}
      hostname Hostname; working_dir Dir; user User; group_add Groups; init Init; tty TTY
      stdin_open OpenStdin; read_only ReadOnly; isolation Isolation =default
      stop_signal StopSignal; stop_grace_period StopGracePeriod duration
      healthcheck Healthcheck health; extra_hosts Hosts hosts; dns DNSConfig.Nameservers
      dns_search DNSConfig.Search; dns_opt DNSConfig.Options; sysctls Sysctls
      cap_add CapabilityAdd; cap_drop CapabilityDrop; ulimits Ulimits ulimits
      oom_score_adj OomScoreAdj; credential_spec Privileges.CredentialSpec credentials
      << Mounts mounts; secrets Secrets secret; configs Configs config

      health
      test Test; interval Interval duration; timeout Timeout duration; retries Retries
      start_period StartPeriod duration; start_interval StartInterval duration

      ulimit
      soft Soft; hard Hard

      credentials
      file File =; registry Registry =

      mount
      type Type; source . source =; target Target; read_only ReadOnly; consistency Consistency
      bind BindOptions bind; volume VolumeOptions volumeUse ={}; tmpfs TmpfsOptions tmpfs

      bind
      propagation Propagation; create_host_path CreateMountpoint; recursive . recursion =

      volumeUse
      nocopy NoCopy; subpath Subpath

      tmpfs
      size SizeBytes; mode Mode

      volume
      driver DriverConfig.Name; driver_opts DriverConfig.Options; labels Labels labels ={}

      secret
      source SecretName secrets; << File file

      config
      source ConfigName configs; << File file

      file
      target Name; uid UID =0; gid GID =0; mode Mode =292

      port
      target TargetPort; published PublishedPort; protocol Protocol =tcp; mode PublishMode =ingress
      << Name portName

      attachment
      aliases Aliases =[]; driver_opts DriverOpts

      logging
      driver Name; options Options

      deploy
      mode Mode mode =replicated; replicas Mode.Replicated.Replicas
      replicas Mode.ReplicatedJob.TotalCompletions; labels Labels labels ={}
      endpoint_mode EndpointSpec.Mode =vip; placement TaskTemplate.Placement placement ={}
      resources TaskTemplate.Resources resources ={}
      restart_policy TaskTemplate.RestartPolicy restart
      update_config UpdateConfig update; rollback_config RollbackConfig update

      placement
      constraints Constraints; preferences Preferences preference; max_replicas_per_node MaxReplicas

      preference
      spread Spread.SpreadDescriptor

      resources
      limits Limits amounts; reservations Reservations amounts

      amounts
      cpus NanoCPUs cpus; memory MemoryBytes bytes; pids Pids
      generic_resources GenericResources generic

      generic
      discrete_resource_spec DiscreteResourceSpec discrete

      discrete
      kind Kind; value Value

      restart
      condition Condition; delay Delay duration; max_attempts MaxAttempts =0; window Window duration

      update
      parallelism Parallelism; delay Delay duration; failure_action FailureAction =pause
      monitor Monitor duration; max_failure_ratio MaxFailureRatio =0; order Order =stop-first

      network
      driver Driver =overlay; driver_opts Options ={}; internal Internal =false
      attachable Attachable =false; enable_ipv6 EnableIPv6 =false; ipam IPAM ipam ={}
      labels Labels labels ={}

      ipam
      driver Driver =; config Config pool =[]

      pool
      subnet Subnet =; ip_range IPRange =; gateway Gateway =; aux_addresses AuxiliaryAddresses ={}
      """;

  private static final Map<String, List<Row>> FORMS =
      Stream.of(TABLE.split("\n\n"))
          .map(paragraph -> List.of(paragraph.split("; |\n")))
          .collect(
              Collectors.toUnmodifiableMap(
                  rows -> rows.get(0), rows -> rows.stream().skip(1).map(Row::parse).toList()));

  record Row(String key, String path, String form, Optional<String> defaultText) {
    private static Row parse(String text) {
      String[] sides = text.split(" =", -1);
      String[] words = (sides[0] + " plain").split(" ", -1);
      return new Row(words[0], words[1], words[2], Stream.of(sides).skip(1).findFirst());
    }
  }

  private KeyTable() {}

  static List<Row> rows(String form) {
    return Objects.requireNonNull(FORMS.get(form), form);
  }
}
