package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.data.deploy.DataLoss.Loss;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackMemory.Replacement;
import dev.waggle.model.stack.WrittenBind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What tasks have written where the image's code stands in for a mount ends with them. */
public final class OwnFiles {
  private static final String CONSENT = ":files";

  private OwnFiles() {}

  /**
   * Refuses a stop or restart that would lose such files without a consent. It may ask nodes.
   *
   * @param binds loads those of the deployed files
   */
  public static void requireConsent(
      Stack stack, ServiceNames request, Supplier<List<WrittenBind>> binds, NodeDisks disks) {
    List<String> given = request.useData().orElse(List.of());
    List<String> named = request.checkFilesOf().orElse(request.services());
    boolean isAll = named.isEmpty() && request.checkFilesOf().isEmpty();
    List<Service> ending =
        stack.services().stream()
            .filter(one -> (isAll || named.contains(one.name())) && !Stopped.is(one.spec()))
            .filter(one -> !given.contains(one.name() + CONSENT))
            .toList();
    Map<String, Replacement> replaced = stack.memory().replaced();
    if (ending.isEmpty() || !replaced.containsValue(Replacement.IMAGE)) {
      return;
    }

    Map<String, List<String>> unmounted = new TreeMap<>();
    for (WrittenBind bind : binds.get()) {
      if (bind.relative().map(replaced::get).equals(Optional.of(Replacement.IMAGE))) {
        unmounted.computeIfAbsent(bind.service(), _ -> new ArrayList<>()).add(bind.target());
      }
    }
    DataScan scan = DataScan.ofWritten(stack, ending, unmounted, disks);
    List<Loss> losses =
        ending.stream().flatMap(one -> loss(stack, scan, one.name()).stream()).toList();

    if (!losses.isEmpty()) {
      Loss first = losses.getFirst();
      throw RejectedException.badParameter(
          first.refusal(
              losses.stream()
                  .map(one -> "service " + one.service() + ": " + one.text())
                  .collect(Collectors.joining("; ")),
              Stream.concat(given.stream(), losses.stream().map(Loss::name)).toList()));
    }
  }

  static Optional<Loss> loss(Stack stack, DataScan scan, String service) {
    List<String> files = scan.writtenBy(service);
    if (files.isEmpty()) {
      return scan.whyWrittenIsUnknown(stack, service)
          .map(why ->
              new Loss(
                  service,
                  service + CONSENT,
                  why + ", so its tasks may have written files that a new task lacks",
                  "Try again when that node answers, or is Down"));
    }

    return Optional.of(
        new Loss(
            service,
            service + CONSENT,
            "its tasks have written %s outside any volume, and a new task starts without that"
                .formatted(Words.names(files)),
            "To keep such files, fetch them as by \"docker cp %s .\", and give them a volume"
                .formatted(
                    scan.writtenFile(stack, service)
                        .map(ShellWord::quoted)
                        .orElse("CONTAINER:PATH"))));
  }
}
