package dev.waggle.cli.migrate;

import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One object in a plan: what happens to it, and what the operator should know.
 *
 * @param notes lines for the operator; a line indented by two spaces is a shell command
 * @param writes the requests that apply the step
 * @param service a service to create, with names in place of the ids that are not known yet
 */
record Step(
    Subject subject,
    Action action,
    String summary,
    List<String> notes,
    List<Write> writes,
    Optional<ServiceSpec> service) {

  enum Kind {
    SWARM,
    NODE,
    NETWORK,
    CONFIG,
    SECRET,
    VOLUME,
    SERVICE
  }

  enum Action {
    CREATE,
    UPDATE,
    START,
    SAME,
    /** The object exists in this swarm with other content, and is left unchanged. */
    DIFFERS,
    /** Left for a later run: the node has not joined, or the service is stopped or needs it. */
    LATER,
    /** The operator must create this secret, because no API returns its data. */
    BRING,
    /** A dependency of the object is missing. */
    WAITS,
    REFUSED;

    boolean isSkipped() {
      return this == BRING || this == WAITS || this == REFUSED;
    }
  }

  /** An object, by the name that it has in both swarms. */
  record Subject(Kind kind, String name) {
    @Override
    public String toString() {
      return Text.word(kind) + " " + name;
    }
  }

  /** A request to this swarm: a POST if it has a body, otherwise a DELETE. */
  record Write(String path, Optional<Object> body) {
    static Write post(String path, Object body) {
      return new Write(path, Optional.of(body));
    }

    static Write update(Service service, ServiceSpec spec) {
      return post(
          "/services/" + service.key() + "/update?version=" + service.version().index(), spec);
    }
  }

  static Step of(Kind kind, String name, Action action, String summary) {
    return new Step(
        new Subject(kind, name), action, summary, List.of(), List.of(), Optional.empty());
  }

  /** Returns the step for an object that exists in both swarms. */
  static Step ofDiff(Kind kind, String name, List<String> differences) {
    return of(kind, name, differences.isEmpty() ? Action.SAME : Action.DIFFERS, "")
        .withNotes(differences);
  }

  Step withNotes(List<String> more) {
    List<String> all = Stream.concat(notes.stream(), more.stream()).toList();
    return new Step(subject, action, summary, all, writes, service);
  }

  Step withWrites(Write... all) {
    return new Step(subject, action, summary, notes, List.of(all), service);
  }

  Step withService(ServiceSpec created) {
    return new Step(subject, action, summary, notes, writes, Optional.of(created));
  }

  boolean hasChanges() {
    return !writes.isEmpty() || service.isPresent();
  }
}
