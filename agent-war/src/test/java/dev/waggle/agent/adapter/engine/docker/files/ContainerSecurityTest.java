package dev.waggle.agent.adapter.engine.docker.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import org.junit.jupiter.api.Test;

class ContainerSecurityTest {
  private static ContainerSecurity of(String options, String directory)
      throws JsonProcessingException {
    String info = "{'SecurityOptions':%s,'DockerRootDir':'%s'}".formatted(options, directory);
    return ContainerSecurity.of(new ObjectMapper().readTree(info.replace('\'', '"')));
  }

  @Test
  void only_the_security_options_say_that_containers_are_confined() throws JsonProcessingException {
    assertThat(of("['name=seccomp,profile=/etc/name=selinux']", "/data/1.2"))
        .isEqualTo(ContainerSecurity.NONE);
    assertThat(of("null", "/var/lib/docker")).isEqualTo(ContainerSecurity.NONE);
    assertThat(of("['name=selinux','name=userns']", "/var/lib/docker/100000.200000"))
        .isEqualTo(new ContainerSecurity(true, 100_000, 200_000));
  }

  @Test
  void a_remapped_root_that_the_engine_does_not_tell_is_not_guessed() {
    assertThatThrownBy(() -> of("['name=userns']", "/var/lib/docker"))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageContaining("uses userns-remap");
  }

  @Test
  void files_are_not_remapped_for_a_task_with_the_users_of_its_host() {
    ContainerSecurity remapped = new ContainerSecurity(false, 100_000, 200_000);
    AssignedTask task = TestTasks.assigned(1, TaskState.RUNNING);
    assertThat(remapped.forTask(task)).isEqualTo(remapped);
    assertThat(remapped.forTask(TestTasks.withOptions(task, "--userns host")))
        .isEqualTo(ContainerSecurity.NONE);
  }
}
