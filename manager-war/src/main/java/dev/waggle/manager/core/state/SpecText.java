package dev.waggle.manager.core.state;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Measures the unbounded text fields of a service spec, in characters. */
final class SpecText {
  /** The length that is already included in the assumed size of every object. */
  private static final long BASE_LENGTH = 2_048;

  private SpecText() {}

  /** Returns by how many characters the spec's text exceeds {@link #BASE_LENGTH}. */
  static long excessLength(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    ContainerSpec container = task.containerOrEmpty();
    long length =
        ofMap(spec.labels())
            + ofMap(container.labels())
            + ofList(container.env())
            + ofList(container.args())
            + ofList(container.command())
            + ofList(container.hosts())
            + ofExtra(spec.extra())
            + ofExtra(task.extra())
            + ofExtra(container.extra());
    return Math.max(0, length - BASE_LENGTH);
  }

  private static long ofList(Optional<List<String>> texts) {
    return texts.stream().flatMap(List::stream).mapToLong(String::length).sum();
  }

  private static long ofMap(Optional<Map<String, String>> texts) {
    return texts.map(SpecText::of).orElse(0L);
  }

  private static long ofExtra(Extra extra) {
    return of(extra.fields());
  }

  private static long of(Map<String, String> texts) {
    return texts.entrySet().stream()
        .mapToLong(text -> (long) text.getKey().length() + text.getValue().length())
        .sum();
  }
}
