package dev.waggle.manager.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.api.ApiVersion;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InfoFormTest {
  @Test
  void old_fields_are_added_for_old_versions_and_never_taken_away() {
    Map<String, Object> newest = Map.of("RuncCommit", Map.of("ID", "a"));
    Map<String, Object> info = new HashMap<>(newest);
    InfoForm.addLegacyFields(info, new ApiVersion("1.50"));
    assertThat(info).isEqualTo(newest);
    InfoForm.addLegacyFields(info, new ApiVersion("1.49"));
    assertThat(info).containsAllEntriesOf(newest).containsEntry("BridgeNfIptables", true);
    InfoForm.addLegacyFields(info, new ApiVersion("1.48"));
    InfoForm.addLegacyFields(info, ApiVersion.HIGHEST);
    assertThat(info)
        .containsEntry("RuncCommit", Map.of("ID", "a", "Expected", "a"))
        .containsKey("BridgeNfIptables");
  }
}
