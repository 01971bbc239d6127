package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.stack.Note;
import dev.waggle.model.task.TaskState;
import java.util.List;

/** A deploy plan's notes about volumes. Most are {@code info}, so that {@code --strict} passes. */
record DataNotes(Stack after, DesiredStack wanted, List<Note> all) {
  /** Adds a note if a volume that the user probably expects to exist starts empty. */
  void noteMissing(LocalData data, Service user) {
    DataScan dataScan = wanted.dataScan();
    DataCopies composeVolume =
        dataScan.of(
            after.state(),
            LocalData.volume(dataScan.project() + "_" + after.shortName(data.source())));
    if (composeVolume.copies() > 0) {
      note(
          user,
          "%s starts empty, but %s is on %s. To use that one, call the stack %s, or give the volume that name"
              .formatted(
                  data.kindAndName(),
                  composeVolume.data().kindAndName(),
                  Locator.names(after.state(), composeVolume.filled().keySet()),
                  dataScan.project()));
    }
  }

  void noteUnkeptVolumes(Service service) {
    if (after.state().tasksOf(service.id()).stream()
        .anyMatch(task ->
            !service.spec().isJob()
                && task.state() == TaskState.RUNNING
                && !task.anonymousVolumes().stream()
                    .map(LocalData::volume)
                    .allMatch(new TaskData(after.state(), task)::mounts))) {
      note(
          service,
          "its running tasks have anonymous volumes that end with them. If that data counts, copy it to a named volume before an update");
    }
  }

  void note(Service service, String text) {
    all.add(of(wanted, service.name(), Note.Level.INFO, text));
  }

  /** A note at the service's place in the file. */
  static Note of(DesiredStack wanted, String service, Note.Level level, String text) {
    return wanted
        .places()
        .getOrDefault(service, new Note(Note.Level.INFO, "", 0, "service " + service, ""))
        .withMessage(level, Printable.line(text));
  }
}
