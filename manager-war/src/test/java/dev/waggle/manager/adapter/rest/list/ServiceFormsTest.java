package dev.waggle.manager.adapter.rest.list;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that a cached list does not leak request-specific content into later responses. */
class ServiceFormsTest {
  private static final String ON_A_NETWORK =
      "{\"Name\":\"web\",\"TaskTemplate\":{\"Networks\":[{\"Target\":\"net\"}]}}";

  private final ServiceForms forms = new ServiceForms();
  private final ClusterState state =
      clusterWith(node("n1"), service("web"), task("web", 1).on("n1").observed(TaskState.RUNNING));

  private String listed(ClusterState of, String version, boolean counted) throws IOException {
    List<Service> stored = of.services().stream().toList();
    CachedList<Service, ?> list = forms.list(of, stored, new ApiVersion(version), counted);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    list.writeJson(out);
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void each_version_gets_its_form_and_nobody_the_credentials() throws IOException {
    Draft draft = new Draft(state);
    Service web = state.services().iterator().next();
    draft.put(
        web.withSpec(EngineJson.api().fromJson(ON_A_NETWORK, ServiceSpec.class))
            .withBookkeeping(web.bookkeeping().withRegistryAuth(Optional.of("hunter2"))));

    String newer = listed(draft.state(), "1.25", false);
    String oldest = listed(draft.state(), "1.24", false);

    assertThat(newer).containsOnlyOnce("\"Networks\"").doesNotContain("hunter2");
    assertThat(oldest.split("\"Networks\"", -1)).hasSize(3);
    assertThat(listed(draft.state(), "1.56", false)).isEqualTo(newer);
  }

  @Test
  void counts_follow_the_tasks_while_the_service_stays_the_same() throws IOException {
    assertThat(listed(state, "1.41", true)).contains("\"RunningTasks\":1");
    Draft draft = new Draft(state);
    draft.remove(state.tasks().iterator().next());

    assertThat(listed(draft.state(), "1.41", true)).contains("\"RunningTasks\":0");
    assertThat(listed(draft.state(), "1.41", false)).doesNotContain("ServiceStatus");
  }
}
