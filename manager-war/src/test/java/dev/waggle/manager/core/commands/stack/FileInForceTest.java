package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.GitHead;
import dev.waggle.protocol.data.DataReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A deploy that passes has put all of the file in force. */
class FileInForceTest {
  private static final String DB = "db: {image: 'db:1', volumes: ['data:/data']}";
  private static final String BOTH = file(DB + ", web: {image: 'web:1'}");
  private static final String ONLY_WEB = file("web: {image: 'web:1'}");
  private static final Instant NOON = Instant.parse("1969-01-01T12:00:00Z");

  private final Shop shop = new Shop();

  private static String file(String services) {
    return "services: {%s}\nvolumes: {data: {}}\n".formatted(services);
  }

  private List<String> deploy(DeployRequest request) {
    return Shop.lines(shop.deploy(request).plan().orElseThrow().changes());
  }

  private DeployRequest without(String service, String yaml) {
    shop.files.put(
        StackSource.ONLY_FILE, "services: {%s: {profiles: ['--only']}}".formatted(service));
    return shop.request(yaml).withCompose(List.of("compose.yaml", StackSource.ONLY_FILE));
  }

  @Test
  void a_deleted_service_is_removed_and_a_rollback_brings_it_back() {
    shop.rollOut(BOTH);

    assertThat(deploy(shop.request(file(DB)).withStrict(true))).containsExactly("remove shop_web");
    shop.converge();
    shop.rollBack();
    assertThat(shop.stack().service("shop_web")).isPresent();
  }

  @Test
  void the_data_of_a_removed_service_stays_pinned() {
    shop.deploy(BOTH);
    shop.disks.settle(shop.world);
    shop.disks.fill("shop_data", shop.world.nodesOf("shop_db").getFirst());
    LocalData data = LocalData.volume("shop_data");
    NodeId holder = VolumePins.of(shop.world.state()).holder(data).map(Node::id).orElseThrow();

    assertThat(deploy(shop.request(ONLY_WEB))).containsExactly("remove shop_db");
    shop.disks.settle(shop.world);
    assertThat(VolumePins.of(shop.world.state()).holder(data).map(Node::id)).contains(holder);
  }

  @Test
  void what_a_profile_or_an_option_spares_is_left_to_a_later_deploy() {
    String third = ", cache: {image: cache}";
    shop.rollOut(file(DB + ", web: {image: web}" + third));

    assertThat(deploy(shop.request(file(DB + ", web: {image: web, profiles: [x]}" + third))))
        .isEmpty();
    assertThat(deploy(without("cache", file(DB + third)))).isEmpty();
    assertThat(deploy(shop.request(file(DB)).withNoPrune(Optional.of(true)))).isEmpty();
    assertThat(deploy(shop.request(file(DB))))
        .containsExactly("remove shop_cache", "remove shop_web");
  }

  @Test
  void only_prune_removes_a_service_that_the_files_never_had() {
    shop.rollOut(BOTH);
    shop.world.deploy(shop.world.stored("shop_web").spec().withName(Optional.of("shop_own")));

    shop.rollOut(BOTH.replace("web:1", "web:2"));
    assertThat(deploy(shop.request(BOTH))).containsExactly("update shop_web Image");
    assertThat(deploy(shop.request(BOTH).withPrune(true))).containsExactly("remove shop_own");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | {driver_opts: {encrypted: ''}} | stay unencrypted",
        "{} | {internal: true} | stay open",
        "{internal: true} | {internal: false} | stay internal"
      })
  void a_network_that_would_keep_a_harmful_setting_needs_another_name(
      String was, String now, String why) {
    String file = ONLY_WEB + "networks: {default: %s}";
    shop.rollOut(file.formatted(was));

    assertThatThrownBy(() -> shop.plan(file.formatted(now)))
        .hasMessageContainingAll(why, "name: shop_default2");
    shop.deploy(file.formatted("{name: shop_default2, " + now.substring(1)));
  }

  @Test
  void a_setting_that_the_deployed_files_had_in_vain_stays_a_warning() {
    String file = ONLY_WEB + "networks: {default: {internal: true}}";
    shop.rollOut(file);
    Network network =
        shop.world.state().networks().stream()
            .filter(one -> one.name().equals("shop_default"))
            .findFirst()
            .orElseThrow();
    shop.world.change(
        draft -> draft.put(network.withSpec(network.spec().withInternal(Optional.empty()))));

    assertThat(shop.plan(file).notes().toString()).contains("shop_default keeps its settings");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{driver_opts: {type: nfs, device: ':/new'}}", "{}", "{driver: other}"})
  void a_volume_that_would_keep_its_options_is_refused(String now) {
    String file = "services: {%s}\nvolumes: {data: %%s}".formatted(DB);
    String nfs = file.formatted("{driver_opts: {type: nfs, device: ':/old'}}");
    shop.deploy(nfs);

    assertThat(shop.plan(nfs).changes()).isEmpty();
    assertThatThrownBy(() -> shop.plan(file.formatted(now)))
        .hasMessageContaining("volume shop_data would keep")
        .hasMessageNotContaining("/old");

    shop.world.submit(ServiceCommands.remove("shop_db"));
    shop.world.pass(3);
    assertThat(shop.plan(file.formatted(now)).changes()).as("no node has it").isNotEmpty();
    String settings = DataReport.settingsOf("local", Map.of("type", "nfs", "device", ":/old"));
    shop.disks.settings.put("n2", Map.of("shop_data", settings));
    assertThatThrownBy(() -> shop.plan(file.formatted(now)))
        .hasMessageContaining("volume shop_data on n2 would keep");
    assertThat(shop.plan(nfs).changes()).isNotEmpty();
    shop.deploy(file.formatted("{name: data2, " + now.substring(1)));
  }

  @ParameterizedTest
  @CsvSource({
    "pinned, '', true",
    "pinned, 'pull_policy: missing', false",
    "pulled, '', true",
    "built, '', false"
  })
  void a_deployed_tag_without_an_answer_is_unknown_and_holds_up_nothing(
      String image, String policy, boolean isUnknown) {
    shop.registry.push(image.equals("pinned") ? "web:1" : "other:1", 'a');
    shop.disks.imagesFromRegistry.put("web:1", image.equals("pulled"));
    String file = file("web: {image: 'web:1', command: %s, " + policy + "}");
    assertThat(shop.deploy(file.formatted("old")).notes()).noneMatch(Note::isDoubt);
    shop.registry.errors.put("", RegistryError.UNAVAILABLE);

    StackPlan plan = shop.deploy(file.formatted("new"));

    assertThat(plan.changes()).hasSize(1);
    assertThat(plan.notes().stream().anyMatch(Note::isDoubt)).isEqualTo(isUnknown);
  }

  private static GitHead head(int number, boolean allowOlder) {
    return new GitHead(
        new GitHead.Commit(String.valueOf(number).repeat(40), NOON.plusSeconds(number)),
        List.of(),
        List.of(),
        allowOlder);
  }

  private DeployRequest commit(int number) {
    return shop.request(BOTH.replace("web:1", "web:" + number))
        .withHead(Optional.of(head(number, false)));
  }

  @Test
  void an_older_commit_needs_a_consent_also_after_an_edit_without_a_commit() {
    shop.deploy(commit(2));
    shop.deploy(BOTH.replace("web:1", "web:edited"));

    assertThatThrownBy(() -> shop.deploy(commit(1)))
        .hasMessageContainingAll("1111111 is older than the deployed 2222222", "--allow-older");
    shop.deploy(commit(1).withHead(Optional.of(head(1, true))));
    assertThat(deploy(commit(1).withFiles(commit(5).files())))
        .containsExactly("update shop_web Image");
  }

  @Test
  void an_older_commit_that_changes_nothing_passes_and_is_not_remembered() {
    shop.deploy(commit(3));

    assertThat(deploy(commit(1).withFiles(commit(3).files()))).isEmpty();
    assertThatThrownBy(() -> shop.deploy(commit(2))).hasMessageContaining("deployed 3333333");
  }

  @Test
  void a_rollback_returns_to_its_commit_and_a_left_out_service_keeps_its_own() {
    shop.deploy(commit(1));
    shop.converge();
    shop.deploy(commit(4));
    shop.rollBack();
    shop.deploy(without("web", BOTH.replace("db:1", "db:3")).withHead(Optional.of(head(3, false))));

    assertThat(
            deploy(
                without("db", BOTH.replace("web:1", "web:2"))
                    .withHead(Optional.of(head(2, false)))))
        .containsExactly("update shop_web Image");
  }
}
