package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reading and editing a service whose spec a form could easily spoil. */
abstract class DefinitionScenes {
  private final Shop shop;
  private final Browser browser;

  DefinitionScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  @BeforeEach
  void create() {
    shop.swarm.send(
        "POST",
        "/services/create",
        """
        {"Name":"dns","Labels":{"team":"net"},"Mode":{"Replicated":{"Replicas":0}},
         "EndpointSpec":{"Ports":[{"Name":"query","Protocol":"udp","TargetPort":53,
          "PublishedPort":5353,"PublishMode":"host"}]},
         "TaskTemplate":{"Networks":[{"Target":"shop_default"}],
          "ContainerSpec":{"Image":"dns:1","Privileges":{},
           "Env":["LEVEL=info","ZONE=a","KEY=one\\r\\ntwo","BARE"],
           "Ulimits":[{"Name":"core","Soft":0,"Hard":9223372036854775807}]},
          "Placement":{"Constraints":["node.role == manager"]},
          "Resources":{"Limits":{"NanoCPUs":500000000,"MemoryBytes":100000001},"Reservations":
           {"GenericResources":[{"DiscreteResourceSpec":{"Kind":"gpu","Value":1}}]}}}}\
        """);
    browser.visit("services/dns/definition");
  }

  @AfterEach
  void remove() {
    shop.remove("dns");
  }

  @Test
  void the_form_changes_what_was_typed_and_nothing_else() {
    String before = spec();
    browser.shows("#definition", "image: dns:1", "mode: host", "shop_default");
    browser.click("Edit");
    browser.shows("#plan", "Nothing");
    assertThat(browser.text("dialog")).doesNotContain("next deploy");
    retype("Environment", "info", "debug");
    retype("Ports", "5353", "5354");
    retype("CpuLimit", "0.5", "lots");
    browser.shows("#field-CpuLimit-error", "0.5 or 2");
    retype("CpuLimit", "lots", "2");
    retype("Constraints", "manager", "work&r");
    browser.shows("#field-Constraints-error", "is invalid");
    retype("Constraints", "work&r", "worker");
    confirm();

    browser.shows("#definition", "LEVEL=debug");
    assertThat(spec())
        .isEqualTo(
            before
                .replace("info", "debug")
                .replace("5353", "5354")
                .replace("500000000", "2000000000")
                .replace("manager", "worker"));
  }

  @Test
  void a_change_by_somebody_else_is_not_overwritten() {
    browser.click("Edit");
    retype("Environment", "info", "debug");
    retype("Environment", "ZONE=a", "ZONE=b");
    browser.shows("#plan", "Env");
    JsonNode version = shop.swarm.get("/services/dns").at("/Version/Index");
    shop.swarm.send(
        "POST", "/services/dns/update?version=" + version, spec().replace("ZONE=a", "ZONE=c"));
    confirm();
    browser.shows("#field-Environment-error", "changed the variable ZONE");
    retype("Environment", "ZONE=b", "ZONE=a");
    confirm();

    browser.shows("#definition", "LEVEL=debug", "ZONE=c");
  }

  @Test
  void the_json_has_no_nulls_and_can_be_edited() {
    String before = spec();
    browser.clickAt("[name=format] [value=json]");
    browser.shows("#definition", "\"Image\": \"dns:1\"");
    assertThat(before).contains("null");
    assertThat(browser.text("#definition")).doesNotContain("null");
    browser.click("Edit JSON");
    retype("Spec", "gpu", "fpga");
    confirm();

    browser.shows("#definition", "fpga");
    assertThat(spec()).isEqualTo(before.replace("gpu", "fpga"));
  }

  @Test
  void the_form_warns_that_a_stack_undoes_the_change() {
    browser.visit("services/web/definition");
    browser.click("Edit");
    browser.shows("dialog", "The next deploy of the stack shop undoes");
    browser.fill("MemoryLimit", "512M");
    browser.shows("#plan", "512 MB");
    browser.assertAccessible("edit");
  }

  private String spec() {
    return shop.spec("dns").toString();
  }

  private void retype(String field, String from, String to) {
    browser.clickAt("#field-" + field);
    browser.paste(
        String.valueOf(browser.run("return document.activeElement.value")).replace(from, to));
    browser.run("return new Promise(requestAnimationFrame)");
  }

  private void confirm() {
    browser.clickAt("#confirm:not([aria-disabled=true])");
  }
}
