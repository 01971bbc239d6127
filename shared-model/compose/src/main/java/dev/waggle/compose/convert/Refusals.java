package dev.waggle.compose.convert;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LabelFault;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.validation.SpecValidator;
import dev.waggle.model.validation.Violation;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the manager's validation, and reports each error at its line in the Compose file. Messages
 * that quote a value are replaced, because the value may be a password.
 */
record Refusals(Conversion stack) {
  private static final String TEMPLATE =
      "a swarm reads {{ as a Go template, and this one is wrong: for two braces write {{\"{{\"}}";

  /** Columns: the start of a violation's text, the Compose key, an optional replacement text. */
  private static final String TABLE =
      """
      expanding env|environment|TEMPLATE
      expanding hostname|hostname|TEMPLATE
      expanding|volumes|TEMPLATE
      name must||with the stack's name before it, a name has at most 63 letters, digits, - and _, and ends with a letter or digit: rename it
      Jobs may not|deploy.update_config|a job cannot have it: remove it
      [\\w ]+ must not exceed|deploy.replicas|
      secret references|secrets|two have the same target: change or remove one
      config references|configs|two have the same target: change or remove one
      ContainerSpec: duplicate mount|volumes|two mounts have the same target: remove one
      ContainerSpec: \\w+ in HealthConfig|healthcheck|
      EndpointSpec: duplicate|ports|a port is published twice: remove one
      EndpointSpec: a port named|ports|
      EndpointSpec|ports|with endpoint_mode dnsrr each port needs the long form with mode: host
      invalid CredentialSpec|credential_spec|
      invalid name, only|name|
      \\w+ data must|file|
      label com|labels|
      ipam|ipam.config|each item needs a subnet such as 10.1.0.0/24, which holds its gateway and ip_range
      """;

  void checkService(Value service, ServiceSpec spec) {
    stack.countSteps(service, SpecValidator.templateSteps(spec));
    ContainerSpec container = spec.taskTemplateOrEmpty().containerOrEmpty();
    // Use placeholders: the image is already checked, and the manager fills in the ids later.
    Optional<String> id = Optional.of("id");
    ContainerSpec withIds =
        container
            .withImage("image")
            .withSecrets(
                container.secretsOrEmpty().stream()
                    .map(one -> new SecretReference(one.file(), id, one.secretName(), Extra.NONE))
                    .toList())
            .withConfigs(
                container.configsOrEmpty().stream()
                    .map(one ->
                        new ConfigReference(
                            one.file(), one.runtime(), id, one.configName(), Extra.NONE))
                    .toList());
    TaskSpec task = spec.taskTemplateOrEmpty().withContainerSpec(withIds);
    SpecValidator.service(spec.withTaskTemplate(task)).ifPresent(fault -> report(service, fault));
    reportLabels(service, Labels.faults(spec));
  }

  void checkNetwork(String name, Value network, List<Value> pools) {
    List<Body> configs =
        pools.stream().map(one -> one.body().put("Range", one.text("ip_range"))).toList();
    Body spec = Body.of("Name", name).put("Labels", stack.labels(network));
    SpecValidator.network(spec.put("IPAMOptions.Configs", configs).as(NetworkSpec.class))
        .ifPresent(fault -> report(network, fault));
  }

  void checkPayload(Value definition, PayloadSpec spec, Optional<Violation> violation) {
    violation.ifPresent(fault -> report(definition, fault));
    reportLabels(definition, Labels.faults(spec));
  }

  private void reportLabels(Value owner, List<LabelFault> faults) {
    for (LabelFault fault : faults) {
      Value at =
          Stream.of("labels", "deploy.labels")
              .flatMap(key -> Stream.ofNullable(owner.get(key).entries().get(fault.key())))
              .filter(label -> fault.value().contains(label.text()))
              .findFirst()
              .orElse(fault.meant() == Label.DEPENDS_ON ? owner.get("depends_on") : owner);
      stack.error(at, fault.text());
    }
  }

  private void report(Value owner, Violation fault) {
    String[] row =
        TABLE
            .lines()
            .map(line -> line.replace("TEMPLATE", TEMPLATE).split("\\|", -1))
            .filter(cells -> Pattern.compile(cells[0]).matcher(fault.text()).lookingAt())
            .findFirst()
            .orElse(new String[] {"", "", "a manager would refuse it: check its values"});
    Value at = owner.get(row[1]);
    for (var entry : at.entries().entrySet()) {
      if (fault
          .text()
          .startsWith("expanding env failed: expanding env \"" + entry.getKey() + "=")) {
        at = entry.getValue();
      }
    }
    stack.error(at, row[2].isEmpty() ? fault.text() : row[2]);
  }
}
