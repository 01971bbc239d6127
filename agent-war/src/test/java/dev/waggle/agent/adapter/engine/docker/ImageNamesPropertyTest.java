package dev.waggle.agent.adapter.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.AssignedTask;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The names follow the grammar of distribution/reference. */
class ImageNamesPropertyTest {
  private static final long SEED = 77;

  private final SplittableRandom random = new SplittableRandom(SEED);

  @Test
  void every_valid_name_is_accepted_and_reaches_the_engine_as_it_is(@TempDir Path nowhere)
      throws IOException {
    AnsweringEngine answering =
        new AnsweringEngine()
            .answers("POST /images/create", 200, "")
            .answers("POST /containers/create", 201, "{\"Id\":\"c1\"}");
    try (DockerEngine engine =
        new DockerEngine(
            EngineClients.of(URI.create("unix:///nowhere"), nowhere).withTransport(answering),
            new MemoryFiles(List.of(), true))) {
      for (int number = 1; number <= 500; number++) {
        String version = one("", ":" + tag(), digest(), ":" + tag() + digest());
        String name = host() + several(3, "/", this::component) + version;
        String sent = version.isEmpty() ? name + ":latest" : name;
        assertThat(ImageReference.isWellFormed(name)).as(name).isTrue();
        AssignedTask task = TestTasks.assigned(number, TaskState.RUNNING, ContainerSpec.of(name));
        answering.targets.clear();
        answering.bodies.clear();

        engine.pull(task);
        engine.create(task);

        assertThat(answering.targets)
            .map(target -> URLDecoder.decode(target, UTF_8))
            .contains("/images/create?fromImage=" + sent);
        assertThat(new ObjectMapper().readTree(answering.bodies.getFirst()).path("Image").asText())
            .isEqualTo(sent);
      }
    }
  }

  private String host() {
    String domain = several(2, ".", () -> word("aZ0") + one("", "-", "--") + word("bY9")) + ".test";
    return one(
        "",
        "docker.io/",
        "index.docker.io/",
        one(domain, "localhost", "10.0.0.1", "[fd00::1]") + one("/", ":5000/"));
  }

  private String component() {
    return word("az09")
        + several(3, "", () -> one("", ".", "_", "__", "-", "--", "---") + word("az09"));
  }

  private String tag() {
    return word("aZ0_") + word("aZ0_.-");
  }

  private String digest() {
    return one("@sha256:" + "0f".repeat(32), "@sha512:" + "a1".repeat(64));
  }

  private String word(String letters) {
    return several(4, "", () -> one(letters.split("")));
  }

  private String several(int max, String separator, Supplier<String> part) {
    return Stream.generate(part)
        .limit(1 + random.nextInt(max))
        .collect(Collectors.joining(separator));
  }

  private String one(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
