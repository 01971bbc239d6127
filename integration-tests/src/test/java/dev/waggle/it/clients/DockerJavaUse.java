package dev.waggle.it.clients;

import static dev.waggle.it.clients.ClientsIT.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.NetworkAttachmentConfig;
import com.github.dockerjava.api.model.Service;
import com.github.dockerjava.api.model.ServiceSpec;
import com.github.dockerjava.api.model.SwarmNode;
import com.github.dockerjava.api.model.TaskSpec;
import com.github.dockerjava.api.model.TaskState;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Manages a service through docker-java, which names no API version and reads into fixed types. */
final class DockerJavaUse implements AutoCloseable {
  private static final String NAME = "java";

  private final DockerClient docker;

  DockerJavaUse(Path socket) {
    DockerClientConfig config =
        new DefaultDockerClientConfig.Builder().withDockerHost("unix://" + socket).build();
    docker =
        DockerClientImpl.getInstance(
            config,
            new ZerodepDockerHttpClient.Builder().dockerHost(config.getDockerHost()).build());
  }

  void readTheSwarm() {
    assertThat(docker.inspectSwarmCmd().exec().getJoinTokens().getWorker()).startsWith("SWMTKN-");
    assertThat(docker.listSwarmNodesCmd().exec())
        .map(SwarmNode::getId)
        .containsExactly(docker.infoCmd().exec().getSwarm().getNodeID());
  }

  void create() {
    docker.createNetworkCmd().withName(NAME).withDriver("overlay").exec();
    ContainerSpec container =
        new ContainerSpec()
            .withImage("busybox")
            .withCommand(List.of("sh", "-c", "echo $WORD; exec sleep 3600"))
            .withEnv(List.of("WORD=first"))
            .withStopSignal("SIGKILL");
    TaskSpec task =
        new TaskSpec()
            .withContainerSpec(container)
            .withNetworks(List.of(new NetworkAttachmentConfig().withTarget(NAME)));
    ServiceSpec spec = new ServiceSpec().withName(NAME).withTaskTemplate(task);
    docker.createServiceCmd(spec).exec();
    assertThatThrownBy(docker.createServiceCmd(spec)::exec).isInstanceOf(ConflictException.class);
    soon(() -> assertThat(logs()).isEqualTo("first\n"));
  }

  void update() {
    Service service = docker.listServicesCmd().withNameFilter(List.of(NAME)).exec().getFirst();
    service.getSpec().getTaskTemplate().getContainerSpec().withEnv(List.of("WORD=second"));
    docker
        .updateServiceCmd(service.getId(), service.getSpec())
        .withVersion(service.getVersion().getIndex())
        .exec();
    soon(() ->
        assertThat(docker.listTasksCmd().withServiceFilter(NAME).exec())
            .map(task -> task.getStatus().getState())
            .containsExactlyInAnyOrder(TaskState.SHUTDOWN, TaskState.RUNNING));
    soon(() -> assertThat(logs()).contains("second\n"));
    assertThat(docker.inspectServiceCmd(NAME).exec().getUpdateStatus().getStartedAt()).isNotNull();
  }

  void remove() {
    docker.removeServiceCmd(NAME).exec();
    docker.removeNetworkCmd(NAME).exec();
    assertThatThrownBy(docker.inspectServiceCmd(NAME)::exec).isInstanceOf(NotFoundException.class);
  }

  private String logs() throws InterruptedException {
    StringBuilder text = new StringBuilder();
    ResultCallback.Adapter<Frame> reader =
        new ResultCallback.Adapter<>() {
          @Override
          public void onNext(Frame frame) {
            text.append(new String(frame.getPayload(), UTF_8));
          }
        };
    docker.logServiceCmd(NAME).withStdout(true).exec(reader).awaitCompletion();
    return text.toString();
  }

  @Override
  public void close() throws IOException {
    docker.close();
  }
}
