package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.ProjectPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Warns of a volume that hides what a new stored image brings: the engine copies an image's files
 * only into an empty volume. A task may copy them itself, so {@code --strict} passes.
 */
public record HidingVolumes(Stack stack, ImageFiles images, NodeDisks disks) {
  /** Adds the warnings. Reads images and queries the nodes, which may take seconds. */
  public DesiredStack applyTo(DesiredStack wanted) {
    List<Note> notes = new ArrayList<>(wanted.notes());
    for (ServiceSpec spec : wanted.services()) {
      Note place = wanted.places().getOrDefault(spec.nameOrEmpty(), Note.warning(""));
      warnings(spec)
          .forEach(text ->
              notes.add(place.withMessage(Note.Level.WARNING, Printable.line(text)).asAdvice()));
    }
    return wanted.withNotes(notes);
  }

  private List<String> warnings(ServiceSpec spec) {
    Optional<ImageContent> image = stored(spec);
    Optional<ImageContent> earlier =
        stack.service(spec.nameOrEmpty()).flatMap(service -> stored(service.spec()));
    if (image.isEmpty() || image.equals(earlier)) {
      return List.of();
    }
    Map<String, LocalData> volumes = keptVolumes(spec, image.get());
    List<String> brought =
        changedFiles(
            earlier.map(ImageContent::layers).orElse(List.of()),
            image.get().layers(),
            List.copyOf(volumes.keySet()));
    if (brought.isEmpty()) {
      return List.of();
    }
    Inventory inventory =
        disks.ask(
            stack.state().nodes().values(), DataSearch.queryFor(List.copyOf(volumes.values())));
    List<String> warnings = new ArrayList<>();
    volumes.forEach((target, volume) -> {
      List<String> hidden =
          brought.stream()
              .filter(file -> ProjectPaths.contains(target, file))
              .map(file -> ProjectPaths.relative(target, file))
              .toList();
      DataCopies copies = DataCopies.of(stack.state(), inventory, volume);
      if (!hidden.isEmpty()
          && (copies.copies() > 0 || (earlier.isPresent() && !copies.silent().isEmpty()))) {
        warnings.add(
            "%s hides what the new image has in %s: %s. Tasks keep the volume's files. If it holds no data, remove the %s"
                .formatted(
                    volume.kindAndName(),
                    target,
                    Words.names(hidden),
                    Specs.mountAt(spec, target).isPresent() ? "mount" : "image's VOLUME"));
      }
    });
    return warnings;
  }

  private Optional<ImageContent> stored(ServiceSpec spec) {
    return StoredImageName.parse(spec.imageOrEmpty())
        .flatMap(name -> stack.state().images().get(name.toString()))
        .map(StoredImage::content);
  }

  /** The volumes that the first slot's next task inherits, by their targets. */
  private Map<String, LocalData> keptVolumes(ServiceSpec spec, ImageContent image) {
    String service = spec.nameOrEmpty();
    List<String> anonymous = new ArrayList<>(images.volumes(image));
    anonymous.removeIf(
        target -> Specs.mountAt(spec, target).isPresent() || Specs.hasDirectoryAt(spec, target));
    Map<String, LocalData> volumes = new TreeMap<>();
    for (Mount mount : Specs.mounts(spec)) {
      String target = ProjectPaths.resolve("/", mount.target().orElse(""));
      if (AnonymousVolumes.isAnonymous(mount)) {
        anonymous.add(target);
      } else if (mount.type().equals(Optional.of("volume"))
          && !mount.volumeOptions().flatMap(VolumeOptions::noCopy).orElse(false)) {
        volumes.put(target, LocalData.volume(LocalData.sourceOf(service, mount, 1)));
      }
    }
    long slot = spec.isGlobal() ? 0 : 1;
    anonymous.stream()
        .filter(DataPolicy.of(spec)::keepsAnonymousAt)
        .forEach(target ->
            volumes.put(
                ProjectPaths.resolve("/", target),
                LocalData.volume(AnonymousVolumes.name(service, slot, target))));
    return volumes;
  }

  /** Reads only the layers above those that both images share. */
  private List<String> changedFiles(List<Blob> earlier, List<Blob> next, List<String> targets) {
    int shared = 0;
    while (shared < Math.min(earlier.size(), next.size())
        && earlier.get(shared).equals(next.get(shared))) {
      shared++;
    }
    Map<String, String> files = new TreeMap<>();
    if (!targets.isEmpty()) {
      files.putAll(images.digests(next.subList(shared, next.size()), targets));
    }
    if (!files.isEmpty()) {
      images.digests(earlier.subList(shared, earlier.size()), targets).forEach(files::remove);
    }
    return List.copyOf(files.keySet());
  }
}
