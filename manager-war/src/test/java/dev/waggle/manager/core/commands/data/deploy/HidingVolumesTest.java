package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.testing.TestImages;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HidingVolumesTest extends MovedProject {
  private int builds;

  /** Deploys with {@code --strict} a new image that has this file, and returns the warnings. */
  private List<String> release(String keys, String file, String text) {
    int number = ++builds;
    shop.layers.files.put(TestImages.content(number).layers().get(1), Map.of(file, text));
    build(number);
    strict = true;
    StackPlan plan = deploy("web: {build: ., " + keys + "}");
    disks.fill("shop_data", "n1");
    disks.fill(AnonymousVolumes.name("shop_web", 1, "/app/lib"), "n1");
    disks.settle(world);
    return plan.notes().stream()
        .filter(note -> note.level() == Note.Level.WARNING)
        .map(Note::text)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"volumes: [/app/lib]", "volumes: ['data:/app/lib']", "user: app"})
  void only_changed_files_below_a_filled_volume_warn(String keys) {
    shop.layers.volumes.add("/app/lib");
    assertThat(release(keys, "/app/lib/left-pad", "one")).isEmpty();
    assertThat(release(keys, "/app/lib/left-pad", "one")).isEmpty();
    assertThat(release(keys, "/app/lib/left-pad", "two"))
        .singleElement()
        .asString()
        .contains("hides what the new image has in /app/lib: left-pad");
    assertThat(release(keys, "/app/main.js", "three")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"/app/lib, 1", "/app/node_modules, 0"})
  void a_global_service_hides_only_what_it_keeps(String target, int warnings) {
    String keys = "volumes: [" + target + "], deploy: {mode: global}";
    release(keys, target + "/left-pad", "one");
    disks.fill(AnonymousVolumes.name("shop_web", 0, target), "n1");

    assertThat(release(keys, target + "/left-pad", "two")).hasSize(warnings);
  }

  @Test
  void a_volume_outlasts_its_stack_and_hides_again() {
    release("volumes: [/app/lib]", "/app/lib/left-pad", "one");
    remove();
    assertThat(release("volumes: [/app/lib]", "/app/lib/left-pad", "two")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "volumes: ['data:/app/lib:nocopy']",
        "volumes: [/app/lib], deploy: {labels: {dev.waggle.volumes.anonymous: renew}}"
      })
  void a_volume_that_is_renewed_or_wants_no_copy_does_not_warn(String keys) {
    release(keys, "/app/lib/left-pad", "one");
    assertThat(release(keys, "/app/lib/left-pad", "two")).isEmpty();
  }
}
