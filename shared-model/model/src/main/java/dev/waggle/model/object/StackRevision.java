package dev.waggle.model.object;

import dev.waggle.model.meta.Version;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Baseline;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.Runs;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.stack.StackMemory;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A stack as one deploy or rollback left it. Only its state, baseline, runs and source ever change.
 *
 * @param createdMillis cluster time of the summary's {@code createdAt}
 * @param check the checksum of the revision's plan, which identifies a repeated request
 * @param leftOver services that were no longer in the file: no rollout waits for them
 * @param bytes the revision's size, including the secrets and configs that it added
 * @param memory empty in one of 0.3 that no leader has upgraded yet
 * @param baseline empty from older versions, and for a state that was found
 * @param runs empty if its state says all, and from older versions
 */
@RecordBuilder
public record StackRevision(
    String stack,
    Version version,
    RevisionSummary summary,
    long createdMillis,
    String check,
    StackContent content,
    List<String> leftOver,
    Optional<KeptSource> source,
    long bytes,
    Optional<StackMemory> memory,
    Optional<Baseline> baseline,
    Optional<Runs> runs)
    implements StoredObject, StackRevisionBuilder.With {
  public StackRevision {
    leftOver = List.copyOf(leftOver);
  }

  /** Returns a revision's key, zero-padded so that revisions sort by number. */
  public static String key(String stack, long number) {
    return String.format(Locale.ROOT, "%s/%010d", stack, number);
  }

  @Override
  public String key() {
    return key(stack, number());
  }

  public long number() {
    return summary.number();
  }

  public boolean hasConverged() {
    return summary.state() == Rollout.CONVERGED;
  }

  public Optional<ServiceSpec> specOf(String service) {
    return content.services().stream()
        .filter(spec -> spec.nameOrEmpty().equals(service))
        .findFirst();
  }

  public Runs runsOrDefault() {
    return runs.orElse(Runs.AS_STATED);
  }

  /** Whether it has converged, and not only for want of a node to try it on. */
  public boolean hasWorked() {
    return hasConverged() && !runsOrDefault().nowhere();
  }

  /** Whether it has worked, or was found running. */
  public boolean isGood() {
    return hasWorked() || (summary.origin() == RevisionSummary.Origin.FOUND && !hasFailed());
  }

  /** The newest revision has this state only if its tasks have converged, and a site has failed. */
  public boolean hasFailed() {
    return summary.state() == Rollout.FAILED;
  }

  public boolean isRollingOut() {
    return summary.state() == Rollout.PROGRESSING;
  }

  public StackRevision withState(Rollout state) {
    return withSummary(summary.withState(state));
  }

  @Override
  public String toString() {
    return "StackRevision[" + stack + ", " + summary + "]";
  }
}
