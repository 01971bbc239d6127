package dev.waggle.model.template;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.template.Value.Labels;
import dev.waggle.model.template.Value.Pointer;
import dev.waggle.model.template.Value.Struct;
import dev.waggle.model.template.Value.Text;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The data that a task's templates can refer to.
 *
 * @param functions additional functions, each with one string argument
 */
public record TemplateScope(
    ServiceNames service,
    NodeNames node,
    TaskNames task,
    Map<String, Function<String, byte[]>> functions) {

  /** {@code .Service}. */
  public record ServiceNames(String id, String name, Map<String, String> labels) {
    public ServiceNames {
      labels = Copies.of(labels);
    }
  }

  /** {@code .Node}. */
  public record NodeNames(String id, String hostname, String os, String architecture) {}

  /** {@code .Task}. The slot is a number, or the node's id for a task without a slot. */
  public record TaskNames(String id, String name, String slot) {}

  public TemplateScope {
    functions = Map.copyOf(functions);
  }

  /** Returns the scope of a templated secret or config, which has three more functions. */
  public TemplateScope withFunctions(
      Function<String, byte[]> secret,
      Function<String, byte[]> config,
      Function<String, byte[]> env) {
    return new TemplateScope(
        service, node, task, Map.of("secret", secret, "config", config, "env", env));
  }

  Value root() {
    Value context =
        new Struct(
            "template.Context",
            List.of("Service", "Node", "Task"),
            List.of(serviceStruct(), nodeStruct(), taskStruct()));
    return new Pointer(
        functions.isEmpty()
            ? context
            : new Struct("template.PayloadContext", List.of("Context"), List.of(context)));
  }

  private Value serviceStruct() {
    return new Struct(
        "struct { ID string; Name string; Labels map[string]string }",
        List.of("ID", "Name", "Labels"),
        List.of(Text.of(service.id()), Text.of(service.name()), new Labels(service.labels())));
  }

  private Value nodeStruct() {
    Value platform =
        new Struct(
            "template.Platform",
            List.of("Architecture", "OS"),
            List.of(Text.of(node.architecture()), Text.of(node.os())));
    return new Struct(
        "struct { ID string; Hostname string; Platform template.Platform }",
        List.of("ID", "Hostname", "Platform"),
        List.of(Text.of(node.id()), Text.of(node.hostname()), platform));
  }

  private Value taskStruct() {
    return new Struct(
        "struct { ID string; Name string; Slot string }",
        List.of("ID", "Name", "Slot"),
        List.of(Text.of(task.id()), Text.of(task.name()), Text.of(task.slot())));
  }
}
