package dev.waggle.manager.core.deciders.update;

import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WaitMessageTest {
  private static final String FAILURE =
      "update rolled back due to failure or early termination of task t1: exit status 1";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "; waiting for the image on n1: 1 of 2 layers",
        "; waiting for the image on n1, which tries again: No such image",
        "; waiting, because a replica is unavailable"
      })
  void no_wait_is_part_of_the_reason_for_a_rollback(String wait) {
    UpdateStatus status =
        new UpdateStatus(
            UpdateState.ROLLBACK_STARTED, Optional.of(Instant.EPOCH), Optional.empty(), FAILURE);
    Service waiting = WaitMessage.with(service("web").build().withUpdateStatus(status), wait);

    assertThat(UpdateFailure.reasonOf(waiting)).contains("exit status 1");
    assertThat(UpdateStatuses.completed(waiting, new PolicyWorld().now()).updateStatus())
        .map(UpdateStatus::message)
        .contains("rollback completed: " + FAILURE);
  }
}
