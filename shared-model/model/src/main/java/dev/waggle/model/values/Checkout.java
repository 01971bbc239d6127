package dev.waggle.model.values;

import dev.waggle.model.object.StackValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a client knows about the place that its files come from.
 *
 * @param committed the env files and secrets' files that git tracks, and that have no local change
 * @param job whether it is a CI job's. That has no record, since each run writes its files anew
 * @param environment the name that {@code --env} gave; empty without one
 */
public record Checkout(
    Optional<ValueRecord> record, List<String> committed, boolean job, String environment) {
  public static final Checkout UNKNOWN = new Checkout(Optional.empty(), List.of(), false, "");

  /** A record that is ahead of the values was made before the swarm was restored from a backup. */
  public Map<String, Map<String, String>> digestsFor(StackValues values) {
    return record
        .filter(one -> !job && one.id().equals(values.id()) && one.serial() <= values.serial())
        .map(ValueRecord::digests)
        .orElse(Map.of());
  }
}
