package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.stack.Checkout;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptOverrideTest {
  private static final String OVERRIDE = "compose.override.yaml";
  private static final List<Input> KEEP = List.of(new Input(Input.Kind.FILE, OVERRIDE));
  private final Checkout checkout = new Checkout();

  private DeployRequest deployAndLose(String web, String override, List<String> chosen) {
    checkout.files.put("compose.yaml", "services: {web: " + web + "}");
    checkout.files.put(OVERRIDE, "services: {web: " + override + "}");
    checkout.shop.deploy(checkout.request("shop").withCompose(chosen));
    checkout.files.remove(OVERRIDE);
    return checkout.request("shop").withKeep(KEEP);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_request_without_the_file_keeps_it(boolean isNamed) {
    DeployRequest bare =
        deployAndLose(
            "{image: w}", "{user: '33'}", isNamed ? List.of("compose.yaml", OVERRIDE) : List.of());
    assertThat(KeptInputs.names(checkout.shop.stack()).overrides()).contains(OVERRIDE);
    assertThat(checkout.shop.deploy(bare).plan().orElseThrow().changes()).isEmpty();

    checkout.files.put("compose.yaml", "services: {web: {image: w2}}");
    DeployRequest next = checkout.request("shop").withKeep(KEEP);
    checkout.shop.deploy(next);
    assertThat(checkout.shop.deploy(next).plan().orElseThrow().changes()).isEmpty();
    assertThat(
            checkout
                .shop
                .stack()
                .services()
                .getFirst()
                .spec()
                .taskTemplateOrEmpty()
                .containerOrEmpty()
                .user())
        .contains("33");

    checkout.shop.deploy(next.withCompose(List.of("compose.yaml")));
    assertThat(KeptInputs.names(checkout.shop.stack()).overrides()).isEmpty();
  }

  @Test
  void an_image_that_was_built_without_it_is_refused() {
    DeployRequest bare = deployAndLose("{build: .}", "{build: {target: live}}", List.of());
    assertThatThrownBy(() -> checkout.shop.deploy(bare)).hasMessageContaining("changes a build");
    assertThat(
            checkout.shop.deploy(bare.withImages(Optional.empty())).plan().orElseThrow().changes())
        .isEmpty();
  }
}
