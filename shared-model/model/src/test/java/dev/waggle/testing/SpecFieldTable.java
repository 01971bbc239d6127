package dev.waggle.testing;

/**
 * The effect of each field that a client can send. {@code SpecFieldsTest} checks that no field is
 * missing. {@code FieldEffectsTest} of the agent and of the manager show each row to be true.
 *
 * <p>A section is {@code = RECORD PREFIX [CONTEXT]}, and a row {@code PATH FATE VALUE [CONTEXT]}.
 * Values and contexts are JSON without spaces. A context is added at the prefix, with and without
 * the value. A warning or a refusal may cover a whole record.
 */
final class SpecFieldTable {
  static final String TEXT =
      """
      = ServiceSpec .
      Name engine 'other'
      Labels shown {'a':'b'}
      Networks[] warning {'Target':'net'}
      Mode.Replicated.Replicas decision 2
      Mode.Global decision {}
      Mode.GlobalJob decision {}
      Mode.ReplicatedJob.MaxConcurrent decision 2 {'Mode':{'ReplicatedJob':{'TotalCompletions':3}}}
      Mode.ReplicatedJob.TotalCompletions decision 1 {'Mode':{'ReplicatedJob':{'MaxConcurrent':2}}}
      EndpointSpec.Mode decision 'dnsrr' {'TaskTemplate':{'Networks':[{'Target':'net'}]}}

      = ServiceSpec UpdateConfig {'Parallelism':1,'Delay':1000000000}
      Parallelism decision 2
      Delay decision 3000000000
      FailureAction decision 'continue'
      Monitor decision 1000000
      MaxFailureRatio decision 1
      Order decision 'start-first'

      = ServiceSpec RollbackConfig {'Parallelism':1,'Delay':1000000000}
      Parallelism decision 2
      Delay decision 3000000000
      FailureAction decision 'continue'
      Monitor decision 1000000
      MaxFailureRatio decision 1
      Order decision 'start-first'

      = ServiceSpec EndpointSpec.Ports[] {'TargetPort':80,'PublishedPort':8080}
      Name shown 'http'
      Protocol decision 'udp'
      Protocol warning 'quic'
      TargetPort decision 81
      TargetPort warning 65536
      PublishedPort decision 8081
      PublishedPort warning 65536
      PublishMode engine 'host'
      PublishMode warning 'both'

      = ServiceSpec TaskTemplate
      PluginSpec warning {}
      NetworkAttachmentSpec warning {}
      Runtime refusal 'plugin'
      ForceUpdate decision 1
      LogDriver.Name engine 'local'
      LogDriver.Options engine {'a':'b'} {'LogDriver':{'Name':'local'}}
      Networks[].Target decision 'net'
      Networks[].Aliases decision ['db'] {'Networks':[{'Target':'net'}]}
      Networks[].DriverOpts decision {'a':'b'} {'Networks':[{'Target':'net'}]}
      RestartPolicy.Condition decision 'none'
      RestartPolicy.Delay decision 1000000000
      RestartPolicy.MaxAttempts decision 1
      RestartPolicy.Window decision 1000000000 {'RestartPolicy':{'MaxAttempts':1}}

      = ServiceSpec TaskTemplate.Placement
      Constraints decision ['node.hostname==n2']
      Preferences[].Spread.SpreadDescriptor decision 'node.labels.rack'
      Preferences[].Spread.SpreadDescriptor warning 'node.hostname'
      MaxReplicas decision 1
      Platforms[].Architecture decision 'arm64' {'Platforms':[{'OS':'linux'}]}
      Platforms[].OS decision 'windows' {'Platforms':[{'Architecture':'amd64'}]}

      = ServiceSpec TaskTemplate.Resources {'Limits':{'MemoryBytes':8000000}}
      Limits.NanoCPUs engine 1000000000
      Limits.MemoryBytes engine 9000000
      Limits.Pids engine 9
      SwapBytes engine 1
      MemorySwappiness engine 1
      Reservations.NanoCPUs decision 1000000000
      Reservations.MemoryBytes decision 1000000000

      = ServiceSpec TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec {'Kind':'ssd','Value':1}
      Kind decision 'tape'
      Value decision 2

      = ServiceSpec TaskTemplate.Resources.Reservations
      GenericResources[].NamedResourceSpec warning {'Kind':'gpu','Value':'first'}

      = ServiceSpec TaskTemplate.ContainerSpec
      Image engine 'b'
      Labels engine {'a':'b'}
      Command engine ['sh']
      Args engine ['-c']
      Hostname engine 'box'
      Env engine ['A=b']
      Dir engine '/tmp'
      User engine 'me'
      Groups engine ['7']
      Init engine true
      StopSignal engine 'SIGINT'
      StopGracePeriod engine 60000000000
      TTY engine true
      OpenStdin engine true
      ReadOnly engine true
      Hosts engine ['10.0.0.7\\tdb\\talias'] {'Hosts':['10.0.0.7\\tdb']}
      DNSConfig.Nameservers engine ['10.0.0.9']
      DNSConfig.Search engine ['example.org']
      DNSConfig.Options engine ['rotate']
      Isolation engine 'process'
      Isolation warning 'strong'
      Sysctls engine {'a':'b'}
      CapabilityAdd engine ['CAP_BPF']
      CapabilityDrop engine ['ALL']
      OomScoreAdj engine 5
      Configs[].Runtime warning {} {'Configs':[{'ConfigID':'1111111111111111111111111','ConfigName':'x'}]}
      Privileges.CredentialSpec.Config engine '1111111111111111111111111' {'Configs':[{'ConfigID':'1111111111111111111111111','ConfigName':'x','Runtime':{}}]}

      = ServiceSpec TaskTemplate.ContainerSpec.Healthcheck {'Test':['CMD']}
      Test engine ['NONE']
      Interval engine 1000000
      Timeout engine 1000000
      StartPeriod engine 1000000
      StartInterval engine 1000000
      Retries engine 2

      = ServiceSpec TaskTemplate.ContainerSpec.Ulimits[] {'Name':'core'}
      Name engine 'nofile'
      Hard engine 2
      Soft engine 2

      = ServiceSpec TaskTemplate.ContainerSpec.Privileges
      CredentialSpec.File engine 'f'
      CredentialSpec.Registry engine 'r'
      SELinuxContext.Disable engine true
      SELinuxContext.User engine 'u'
      SELinuxContext.Role engine 'r'
      SELinuxContext.Type engine 't'
      SELinuxContext.Level engine 'l'
      Seccomp.Mode engine 'unconfined'
      Seccomp.Mode warning 'strict'
      Seccomp.Profile engine 'W10=' {'Seccomp':{'Mode':'custom','Profile':'e30='}}
      Seccomp.Profile warning 'e30='
      AppArmor.Mode engine 'disabled'
      AppArmor.Mode warning 'mine'
      NoNewPrivileges engine true

      = ServiceSpec TaskTemplate.ContainerSpec.Secrets[] {'SecretID':'1111111111111111111111111','SecretName':'x','File':{'Name':'f','UID':'0','GID':'0','Mode':292}}
      SecretID engine '2222222222222222222222222'
      SecretName refusal 'other'
      File.Name engine 'g'
      File.UID engine '7'
      File.GID engine '7'
      File.Mode engine 256

      = ServiceSpec TaskTemplate.ContainerSpec.Configs[] {'ConfigID':'1111111111111111111111111','ConfigName':'x','File':{'Name':'f','UID':'0','GID':'0','Mode':292}}
      ConfigID engine '2222222222222222222222222'
      ConfigName refusal 'other'
      File.Name engine 'g'
      File.UID engine '7'
      File.GID engine '7'
      File.Mode engine 256

      = ServiceSpec TaskTemplate.ContainerSpec.Mounts[] {'Source':'/a','Target':'/a'}
      Type engine 'npipe'
      Source engine '/b'
      Target engine '/b'
      ReadOnly engine true
      Consistency engine 'cached'
      ImageOptions warning {}
      ClusterOptions warning {}

      = ServiceSpec TaskTemplate.ContainerSpec.Mounts[] {'Source':'/a','Target':'/a','BindOptions':{'Propagation':'rprivate'}}
      BindOptions.Propagation engine 'rslave'
      BindOptions.NonRecursive engine true
      BindOptions.CreateMountpoint engine true
      BindOptions.ReadOnlyNonRecursive engine true
      BindOptions.ReadOnlyForceRecursive engine true

      = ServiceSpec TaskTemplate.ContainerSpec.Mounts[] {'Type':'volume','Target':'/a','VolumeOptions':{'DriverConfig':{}}}
      VolumeOptions.NoCopy engine true
      VolumeOptions.Labels engine {'a':'b'}
      VolumeOptions.Subpath engine 'part'
      VolumeOptions.DriverConfig.Name engine 'nfs'
      VolumeOptions.DriverConfig.Options engine {'a':'b'}

      = ServiceSpec TaskTemplate.ContainerSpec.Mounts[] {'Type':'tmpfs','Target':'/a','TmpfsOptions':{}}
      TmpfsOptions.SizeBytes engine 4096
      TmpfsOptions.Mode engine 448
      TmpfsOptions.Options engine [['exec']]

      = NetworkCreateRequest .
      Name shown 'other'
      Labels shown {'a':'b'}
      Driver decision 'bridge'
      Scope refusal 'local'
      EnableIPv4 refusal false
      EnableIPv6 decision true
      Internal decision true
      Attachable decision true
      Ingress refusal true
      ConfigFrom refusal {'Network':'other'}
      Options decision {'encrypted':''}
      Options warning {'com.docker.network.bridge.name':'br0'}
      IPAM.Driver refusal 'dhcp'
      IPAM.Options warning {'a':'b'}

      = NetworkCreateRequest IPAM.Config[] {'Subnet':'10.9.0.0/24'}
      Subnet decision '10.8.0.0/24'
      IPRange decision '10.9.0.128/25'
      Gateway decision '10.9.0.9'
      AuxiliaryAddresses decision {'a':'10.9.0.9'}

      = NodeSpec .
      Name shown 'other'
      Labels decision {'rack':'other'}
      Role decision 'manager'
      Availability decision 'drain'

      = SecretSpec .
      Name shown 'other'
      Labels shown {'a':'b'}
      Data engine 'Yg=='
      Driver.Name engine 'vault'
      Driver.Options warning {'a':'b'} {'Driver':{'Name':'vault'}}
      Templating.Name engine 'golang'
      Templating.Options warning {'a':'b'} {'Templating':{'Name':'golang'}}

      = ConfigSpec .
      Name shown 'other'
      Labels shown {'a':'b'}
      Data engine 'Yg=='
      Templating.Name engine 'golang'
      Templating.Options warning {'a':'b'} {'Templating':{'Name':'golang'}}

      = ClusterSpec .
      Name refusal 'other'
      Labels shown {'a':'b'}
      Orchestration.TaskHistoryRetentionLimit decision 1
      Raft.SnapshotInterval decision 7
      Raft.KeepOldSnapshots warning 7
      Raft.LogEntriesForSlowFollowers warning 7
      Raft.ElectionTick warning 7
      Raft.HeartbeatTick warning 7
      Dispatcher.HeartbeatPeriod decision 9000000000
      CAConfig.NodeCertExpiry decision 7200000000000
      CAConfig.ExternalCAs[] refusal {'Protocol':'cfssl'}
      CAConfig.SigningCACert refusal 'none'
      CAConfig.SigningCAKey refusal 'none'
      CAConfig.ForceRotate decision 1
      TaskDefaults.LogDriver.Name decision 'local'
      TaskDefaults.LogDriver.Options decision {'a':'b'} {'TaskDefaults':{'LogDriver':{'Name':'local'}}}
      EncryptionConfig.AutoLockManagers decision true
      """;

  private SpecFieldTable() {}
}
