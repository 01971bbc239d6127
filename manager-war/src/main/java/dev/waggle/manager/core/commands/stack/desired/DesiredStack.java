package dev.waggle.manager.core.commands.stack.desired;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.stackvalues.ValueUpdate;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackMemory;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The desired state of a stack after a deploy or rollback.
 *
 * @param services with pinned images; networks by name, secrets and configs by name or id
 * @param prune whether all other services of the stack are removed
 * @param removed the services that are removed in any case
 * @param places where the file defines each service
 * @param target the revision that a rollback returns to
 * @param inactive the services that have no active profile, or that a rollback spares. They stay as
 *     they are
 * @param logins the logins that came with the request
 * @param values what becomes of the stack's values
 */
@RecordBuilder
public record DesiredStack(
    List<ServiceSpec> services,
    List<NetworkSpec> networks,
    List<PayloadSpec> payloads,
    boolean prune,
    List<String> removed,
    Dialect dialect,
    Optional<KeptSource> source,
    Map<String, Note> places,
    List<Note> notes,
    Optional<StackRevision> target,
    StackMemory memory,
    DataScan dataScan,
    List<String> inactive,
    SentLogins logins,
    Optional<ValueUpdate> values)
    implements DesiredStackBuilder.With {
  /** For a service of the stack that is neither wanted nor inactive. */
  public boolean removes(String service) {
    return prune || removed.contains(service);
  }

  @Override
  public String toString() {
    return "DesiredStack" + services.stream().map(ServiceSpec::nameOrEmpty).toList();
  }

  /** Runs a write. A rejection is rethrown with the object's name or its line in the file. */
  public <R> R attempt(String type, String name, Supplier<? extends Verdict<? extends R>> write) {
    return attempt(type, name, write, _ -> "");
  }

  public <R> R attempt(
      String type,
      String name,
      Supplier<? extends Verdict<? extends R>> write,
      Function<Rejection, String> remedy) {
    try {
      return write.get().orThrow();
    } catch (RejectedException refused) {
      Note place = type.equals("service") ? places.get(name) : null;
      String why = refused.rejection().reason();
      String advice = inactiveHint(why).orElseGet(() -> remedy.apply(refused.rejection()));
      throw RejectedException.badParameter(
          (place == null ? type + " " + name + ": " : place.format())
              + why
              + (advice.isEmpty() ? "" : ". " + advice));
    }
  }

  /** Explains a conflict, as over a port, with a service that the user expects to be gone. */
  private Optional<String> inactiveHint(String why) {
    return inactive.stream()
        .filter(name -> why.contains("service '" + name + "'"))
        .findFirst()
        .map(name ->
            "That service has no active profile, so it stays even with --prune: run \"docker service rm "
                + name
                + "\" first");
  }
}
