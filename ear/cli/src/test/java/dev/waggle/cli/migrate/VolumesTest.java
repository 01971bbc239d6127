package dev.waggle.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which mounts a migration keeps on their machine, beside those that a swarm can pin. */
class VolumesTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # type, source,            driver, its type,   migration, pin
          volume, data,              '',     '',         true,      true
          volume, data,              local,  ext4,       true,      true
          volume, data-{{.Node.ID}}, '',     '',         true,      false
          volume, '',                '',     '',         false,     false
          volume, data,              local,  nfs,        false,     false
          volume, data,              local,  nfs4,       false,     false
          volume, data,              local,  cifs,       false,     false
          volume, data,              local,  ceph,       false,     false
          volume, data,              local,  smb3,       true,      false
          volume, data,              local,  glusterfs,  true,      false
          volume, data,              local,  fuse.sshfs, true,      false
          volume, data,              local,  tmpfs,      true,      false
          volume, data,              rexray, '',         false,     false
          bind,   /srv/data,         '',     '',         false,     true
          """)
  void a_migration_and_a_pin_may_disagree(
      String type, String source, String driver, String option, boolean kept, boolean pinned) {
    String json =
        """
        {"TaskTemplate": {"ContainerSpec": {"Mounts": [{"Type": "%s", "Source": "%s",
          "VolumeOptions": {"DriverConfig": {"Name": "%s", "Options": {"type": "%s"}}}}]}}}
        """
            .formatted(type, source, driver, option);
    ServiceSpec spec = EngineJson.api().fromJson(json, ServiceSpec.class);

    assertThat(Volumes.local(spec)).hasSize(kept ? 1 : 0);
    assertThat(LocalData.of("db", spec.taskTemplateOrEmpty(), 1)).hasSize(pinned ? 1 : 0);
  }
}
