package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.WrittenBind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adapts the loaded specs so that services find their data. Runs on the request thread.
 *
 * @param hasLooked whether the client has no directory but those that it has found
 */
public record StackData(
    Stack stack,
    List<WrittenBind> written,
    Map<String, ClientDirectory> found,
    boolean hasLooked,
    NodeDisks disks) {
  /**
   * Returns the adapted stack. Queries the nodes for their data, which may take seconds.
   *
   * @throws RejectedException while Compose still writes the data
   */
  public DesiredStack applyTo(DesiredStack loaded) {
    String directory = loaded.source().flatMap(kept -> kept.source().directory()).orElse("");
    BindSources sources = new BindSources(stack, directory, written);
    List<Note> notes = new ArrayList<>(loaded.notes());
    SentDirectories sent =
        new SentDirectories(
            stack, sources, found, loaded.source().orElse(KeptSource.NONE).supplies(), notes);
    DataScan firstScan = DataScan.of(stack, loaded.services(), sent.paths(), directory, disks);
    sources.rebase(firstScan, loaded.services());

    List<ServiceSpec> specs = new ArrayList<>(loaded.services());

    List<WrittenBind> binds = new ArrayList<>(written);
    binds.removeIf(bind -> sent.replace(bind, specs, firstScan));
    sources.retain(binds);
    specs.replaceAll(spec -> sources.applyTo(spec, notes));

    Map<String, String> adopted = new TreeMap<>(stack.memory().volumes());
    ComposeContainers compose = new ComposeContainers(stack, firstScan);
    specs.forEach(spec -> compose.checkSilentNodes(spec, notes));
    specs.forEach(spec -> adopted.putAll(FirstProtection.anonymousVolumes(stack, firstScan, spec)));
    List<String> known = List.copyOf(adopted.values());
    specs.replaceAll(spec -> DataLabels.addAnonymousLabel(stack, firstScan, spec));
    specs.replaceAll(spec -> compose.adopt(spec, adopted, notes));

    if (!known.containsAll(adopted.values())) {
      notes.add(
          Note.info(
              "the stack takes over anonymous volumes of Compose. After this deploy \"docker compose down\" is safe, without -v"));
    }
    specs.stream()
        .filter(spec -> !DataPolicy.of(spec).ignoresPins())
        .forEach(compose::refuseWriters);
    boolean allSurveyed =
        specs.stream()
            .flatMap(spec -> DataClaims.mounted(spec).stream())
            .allMatch(firstScan::covers);
    DataScan dataScan =
        allSurveyed ? firstScan : DataScan.of(stack, specs, List.of(), directory, disks);
    specs.replaceAll(new DataLabels(stack, dataScan, specs)::addPinLabels);
    BindChecks checks = new BindChecks(stack, dataScan, found, notes);
    binds.forEach(bind ->
        specs.replaceAll(
            spec -> spec.nameOrEmpty().equals(bind.service()) ? checks.check(spec, bind) : spec));
    notes.addAll(
        new StaleFiles(stack.state(), dataScan, sent, hasLooked).check(specs, binds, disks));
    boolean leavesOut =
        loaded.inactive().stream().anyMatch(name -> stack.service(name).isPresent());
    StackMemory memory =
        BindSources.merge(
                stack.memory(),
                loaded
                    .memory()
                    .withDirectories(sources.directories())
                    .withReplaced(sent.replaced()))
            .withVolumes(adopted)
            .withRules(leavesOut ? stack.memory().rules() : StackMemory.DATA_STAYS);
    List<PayloadSpec> payloads = new ArrayList<>(loaded.payloads());
    payloads.addAll(sent.configs());
    return loaded
        .with()
        .services(specs)
        .payloads(payloads)
        .notes(notes)
        .memory(memory)
        .dataScan(dataScan.withDataAtStake(stack, sent.unmounted(), disks))
        .build();
  }
}
