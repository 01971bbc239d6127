package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.store.VolumeFile;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.volume.CsiStorage;
import dev.waggle.agent.core.volume.VolumeCall;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.node.AgentDirectory;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeRunnerTest implements CsiStorage {
  private static final VolumeOrder.Subject DATA =
      new VolumeOrder.Subject(
          new VolumeId("v".repeat(25)),
          "data",
          "p",
          Optional.empty(),
          Map.of(),
          Map.of(),
          "id",
          Map.of());
  private static final CsiInfo INFO =
      new CsiInfo(Optional.of("p"), Optional.of("n"), Optional.empty(), Optional.empty());
  private final List<VolumeOrder> called = new ArrayList<>();
  @TempDir Path data;

  @Test
  void a_new_process_knows_its_plugins_and_what_it_has_mounted() throws IOException {
    Files.createDirectory(data.resolve(AgentDirectory.NAME));
    new VolumeFile(data).write(List.of(DATA), List.of(), List.of());
    started().step(Map.of(), false, true);
    assertThat(called).isEmpty();

    VolumeRunner next = started();
    assertThat(
            next.withCsiPlugins(
                    new AgentMessage.Hello(
                        1,
                        TestTasks.NODE,
                        "",
                        Optional.empty(),
                        Optional.empty(),
                        NodeDescription.EMPTY))
                .description()
                .csiInfo())
        .contains(List.of(INFO));
    next.core().onSwarmLeft();
    next.step(Map.of(), false, true);
    assertThat(called).map(VolumeOrder::volume).containsExactly(DATA);
  }

  private VolumeRunner started() {
    return new VolumeRunner(data, Optional.of(this), Runnable::run, Runnable::run, () -> 0);
  }

  @Override
  public Optional<List<Plugin>> plugins() {
    return Optional.of(List.of(new Plugin("id", "p", List.of(VolumeOrder.NODE))));
  }

  @Override
  public Optional<CsiInfo> describe(Plugin plugin) {
    return Optional.of(INFO);
  }

  @Override
  public VolumeCall.Result execute(VolumeCall call) {
    called.add(call.order());
    return new VolumeCall.Result(VolumeOutcome.done(call.order()));
  }
}
