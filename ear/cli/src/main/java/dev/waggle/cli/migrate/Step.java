package dev.waggle.cli.migrate;

import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One object in a plan: what happens to it, and what the operator should know.
 *
 * @param notes sentences; one that begins with two spaces is a line to type
 * @param writes the requests that do it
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
    /** It exists here with other content, and stays as it is. */
    DIFFERS,
    /** It is here and stays stopped, or it is a node that has not joined. */
    LATER,
    /** A secret that the operator must create. */
    BRING,
    /** Something that it needs is missing. */
    WAITS,
    REFUSED;

    boolean leavesOut() {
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

  /** A request to this swarm: a POST of the body, or else a DELETE. */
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

  /** An object that both swarms have. */
  static Step compared(Kind kind, String name, List<String> differences) {
    return of(kind, name, differences.isEmpty() ? Action.SAME : Action.DIFFERS, "")
        .noting(differences);
  }

  Step noting(List<String> more) {
    List<String> all = Stream.concat(notes.stream(), more.stream()).toList();
    return new Step(subject, action, summary, all, writes, service);
  }

  Step writing(Write... all) {
    return new Step(subject, action, summary, notes, List.of(all), service);
  }

  Step creating(ServiceSpec created) {
    return new Step(subject, action, summary, notes, writes, Optional.of(created));
  }

  boolean changes() {
    return !writes.isEmpty() || service.isPresent();
  }
}
