package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshRules;
import dev.waggle.agent.core.mesh.RuleTable;
import dev.waggle.agent.core.mesh.RuleTable.KernelTable;
import dev.waggle.agent.core.mesh.TunnelCheck;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The mesh's nftables tables in the kernel. Each change is one transaction. */
final class Nftables {
  private static final Logger LOG = System.getLogger(Nftables.class.getName());

  /** Up to these sizes, a table is quick enough to list at each reconciliation. */
  private static final int FEW_CHAINS = 300;

  private static final int FEW_ELEMENTS = 2_000;

  /** In characters. Above this size, listing our tables one by one is cheaper than listing all. */
  private static final int SHORT_RULESET = 200_000;

  private final Path script;
  private final Map<String, SlowListings<CheckResult>> listings = new HashMap<>();
  private final TunnelCheck tunnelCheck;
  private final Map<String, RuleTable> lastWritten = new HashMap<>();
  private boolean listsRuleset = true;

  /** The result of a background listing: counters, and whether the table was tampered with. */
  private record CheckResult(Map<String, Long> packets, boolean damaged) {}

  /**
   * @param tunnelCheck receives the counters at each check
   */
  Nftables(Path directory, TunnelCheck tunnelCheck) {
    this.tunnelCheck = tunnelCheck;
    script = directory.resolve("change.nft");
  }

  /**
   * @param repair whether to check if what was written is still there
   * @return whether a table had to be written whole
   */
  boolean apply(List<RuleTable> tables, boolean repair) {
    StringBuilder change = new StringBuilder();
    boolean rewritten = false;
    Optional<Map<String, NftListing>> ruleset = repair ? ruleset() : Optional.empty();
    for (RuleTable table : tables) {
      // After an agent restart, assume the wanted table; the check below finds any difference.
      RuleTable before = lastWritten.getOrDefault(table.family(), table);
      Optional<KernelTable> mismatch =
          repair || lastWritten.isEmpty() ? findMismatch(before, ruleset) : Optional.empty();
      change.append(mismatch.map(table::rewriteScript).orElseGet(() -> table.updateScript(before)));
      rewritten |= mismatch.isPresent();
    }
    if (rewritten && !lastWritten.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "another program changed the nftables rules of overlay networks; restoring them");
    }
    lastWritten.clear();
    Optional<Programs.ExitResult> failure =
        Optional.of(change.toString())
            .filter(text -> !text.isEmpty())
            .map(this::load)
            .filter(ended -> !ended.succeeded());
    if (failure.isPresent()) {
      load(tables.stream()
              .map(table ->
                  RuleTable.deletion(table.family()) + table.rewriteScript(KernelTable.NOTHING))
              .collect(Collectors.joining()))
          .orThrow();
      LOG.log(
          Level.WARNING,
          "recreated the nftables rules of overlay networks after an error: {0}",
          failure.get().errorLine());
    }
    tables.forEach(table -> lastWritten.put(table.family(), table));
    return rewritten || failure.isPresent();
  }

  List<RuleTable> last() {
    return List.copyOf(lastWritten.values());
  }

  void remove() {
    lastWritten.clear();
    load(MeshRules.FAMILIES.stream().map(RuleTable::deletion).collect(Collectors.joining()))
        .orThrow();
    HostFiles.delete(script);
  }

  /** Uses a file: from a pipe, nft would commit a partial script if this process were killed. */
  private Programs.ExitResult load(String text) {
    HostFiles.replace(script, text);
    return Programs.run("nft -f " + script);
  }

  /** Returns the kernel's version of the table if it differs from this one. */
  private Optional<KernelTable> findMismatch(
      RuleTable table, Optional<Map<String, NftListing>> ruleset) {
    KernelTable expected = table.expectedCounts();
    if (isLarge(expected) && !lastWritten.isEmpty() && seemsIntact(table, expected)) {
      return Optional.empty();
    }
    NftListing listing =
        ruleset
            .map(all -> all.getOrDefault(table.family(), NftListing.NOTHING))
            .filter(one -> one.found().equals(expected))
            .orElseGet(() -> NftListing.of(table.family()));
    tunnelCheck.updateCounters(listing.packets());
    return Optional.of(listing.found()).filter(found -> !found.equals(expected));
  }

  private static boolean isLarge(KernelTable table) {
    return table.rules().size() > FEW_CHAINS
        || table.elements().values().stream().mapToInt(count -> count).sum() > FEW_ELEMENTS;
  }

  /** Detects a flush or restore at once, and smaller changes by a background listing. */
  private boolean seemsIntact(RuleTable table, KernelTable expected) {
    Optional<CheckResult> earlier =
        listings
            .computeIfAbsent(table.family(), _ -> new SlowListings<>(System::nanoTime))
            .poll(() -> {
              NftListing listing = NftListing.of(table.family());
              KernelTable found = listing.found();
              return new CheckResult(
                  listing.packets(), table.isVersionIn(found) && !found.equals(expected));
            });
    earlier.ifPresent(checked -> tunnelCheck.updateCounters(checked.packets()));
    String refusal = Programs.run("nft --check " + table.probe()).err();
    return refusal.contains("busy")
        && !refusal.contains("No such file")
        && earlier.filter(CheckResult::damaged).isEmpty();
  }

  /** Lists all tables in one call. Empty if other programs' rules make that slow or fail. */
  private Optional<Map<String, NftListing>> ruleset() {
    if (!listsRuleset
        || lastWritten.isEmpty()
        || lastWritten.values().stream()
            .map(RuleTable::expectedCounts)
            .anyMatch(Nftables::isLarge)) {
      return Optional.empty();
    }
    try {
      Programs.ExitResult listed = Programs.run("nft -j list ruleset");
      listsRuleset = listed.out().length() <= SHORT_RULESET;
      return listsRuleset ? Optional.of(NftListing.byFamily(listed)) : Optional.empty();
    } catch (NetworkFailure _) {
      listsRuleset = false;
      return Optional.empty();
    }
  }
}
