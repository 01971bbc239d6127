package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.slot.DataClaims;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.WrittenBind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Adapts the loaded specs so that services find their data. Runs on the request thread. */
public record StackData(Stack stack, List<WrittenBind> binds, NodeDisks disks) {
  /**
   * Returns the adapted stack. Queries the nodes for their data, which may take seconds.
   *
   * @throws RejectedException while Compose still writes the data
   */
  public Wanted applyTo(Wanted loaded) {
    String directory = loaded.source().flatMap(kept -> kept.source().directory()).orElse("");
    BindSources sources = new BindSources(stack, directory, binds);
    DataSurvey first = DataSurvey.of(stack, loaded.services(), sources.paths(), directory, disks);
    sources.release(first, Specs.written(loaded.services()));
    List<Note> notes = new ArrayList<>(loaded.notes());
    List<ServiceSpec> specs = new ArrayList<>(loaded.services());
    specs.replaceAll(spec -> sources.applyTo(spec, notes));
    boolean keepsData = loaded.memory().keepsData();
    Map<String, String> adopted = new TreeMap<>(stack.memory().volumes());
    ComposeContainers compose = new ComposeContainers(stack, first);
    if (keepsData) {
      specs.forEach(spec -> compose.checkSilentNodes(spec, notes));
      specs.replaceAll(spec -> DataLabels.keepingAnonymous(stack, first, spec));
    }
    specs.replaceAll(spec -> compose.adopt(spec, adopted));
    if (!stack.memory().volumes().values().containsAll(adopted.values())) {
      notes.add(
          Note.info(
              "the stack takes over anonymous volumes of Compose. After this deploy \"docker compose down\" is safe, without -v"));
    }
    specs.stream()
        .filter(spec -> !Labels.policies(spec).volumeRules().perNode())
        .forEach(compose::refuseWriters);
    boolean known =
        specs.stream().flatMap(spec -> DataClaims.mounted(spec).stream()).allMatch(first::covers);
    DataSurvey survey = known ? first : DataSurvey.of(stack, specs, List.of(), directory, disks);
    if (keepsData) {
      specs.replaceAll(new DataLabels(stack, survey, specs)::pinned);
    }
    BindChecks checks = new BindChecks(stack, survey, keepsData, notes);
    binds.forEach(
        bind ->
            specs.replaceAll(
                spec ->
                    spec.nameOrEmpty().equals(bind.service()) ? checks.checked(spec, bind) : spec));
    StackMemory memory =
        BindSources.after(stack.memory(), loaded.memory().withDirectories(sources.directories()))
            .withVolumes(adopted);
    return loaded.with().services(specs).notes(notes).memory(memory).survey(survey).build();
  }
}
