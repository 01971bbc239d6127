package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.stack.StackPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of the guide "Uploads" do what it says, in the order of its commands. */
class UploadsGuideTest extends MovedProject {
  private static final Pattern YAML = Pattern.compile("(?s)```yaml\n(.*?)```");

  @ParameterizedTest
  @CsvSource({"1, 'volumes: [shared:/app/media]'", "2, 'env_file: .env'"})
  void uploads_leave_their_machine(int way, String inPlaceOfMount) throws IOException {
    String guide =
        Files.readString(Path.of("../docs/guides/uploads.md"))
            .replace("papers_", "shop_")
            .replace("host1", "n2")
            .replace("backup: 15m", "backup: {every: 15m, job: {image: built}}");
    List<String> blocks =
        YAML.matcher(guide)
            .results()
            .map(block -> block.group(1).replace("build: .", "image: app"))
            .toList();
    shop.files.put("backup.env", "RESTIC_PASSWORD=secret");
    disks.fill("shop_media", "n2");
    release(shop.request(blocks.getFirst()));
    assertThat(guide).contains(data(shop.plan(blocks.getFirst())).getFirst() + "; saved by");
    assertThat(nodesOf("web")).containsExactly("n2", "n2", "n2");
    assertStartsFirst();

    shop.files.put(".env", "BUCKET=b\nAWS_ENDPOINT_URL=https://s3.test\nAWS_DEFAULT_REGION=r");
    DeployRequest moved =
        shop.request(
            blocks
                    .getFirst()
                    .replace("volumes: [media:/app/media]", inPlaceOfMount)
                    .replaceFirst("(?ms)^volumes:.*", "")
                + blocks.get(way).replace("services:\n", ""));
    world.scale("shop_web", 0);
    world.scale("shop_worker", 0);
    disks.settle(world);
    assertThat(runCopy(moved.withProfiles(List.of("tools")))).containsExactly("n2");

    assertThatThrownBy(() -> shop.deploy(moved)).hasMessageEndingWith("add --use-data shop_media");
    StackPlan plan = release(moved.withUseData(Optional.of(List.of("shop_media"))));
    String warning = guide.replaceFirst("(?s).*services\\.web: (.*?)\n.*", "$1");
    assertThat(plan.notes().toString()).contains(warning);
    assertThat(nodesOf("web")).containsExactlyInAnyOrder("n1", "n2", "n3");
    assertThat(world.stored("shop_web").policies().pinned()).isFalse();
    assertStartsFirst();
  }

  private StackPlan release(DeployRequest request) {
    StackPlan plan = shop.deploy(request).plan().orElseThrow();
    disks.settle(world);
    world.pass(40);
    return plan;
  }

  private void assertStartsFirst() {
    world.force("shop_web");
    assertThat(world.running("shop_web")).hasSize(3);
    disks.settle(world);
    world.pass(40);
  }

  /** Returns where the tool has run. */
  private List<String> runCopy(DeployRequest project) {
    RunRequest run =
        RunRequestBuilder.builder()
            .service("shop_copy")
            .command(List.of())
            .entrypoint(List.of())
            .env(List.of())
            .build();
    world.submit(
        StackFiles.load(shop.stack(), project)
            .run(new FileRunRequest("once", run, project), shop.registry, disks)
            .command());
    disks.settle(world);
    world.submit(OneOffCommands.start("once", world.tasks("once").getFirst().id().value()));
    world.pass(2);
    List<String> nodes = world.nodesOf("once");
    world.submit(ServiceCommands.remove("once"));
    disks.settle(world);
    return nodes;
  }
}
