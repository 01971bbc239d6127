package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.FileDigests;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.WrittenBind;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What you deploy is what runs: where a bind stands in for the client's code, settings or pages,
 * each of those files must be equal on the nodes where its tasks may run. Nodes learn only the
 * files' names, and the client only which of them differ.
 */
record StaleFiles(
    ClusterState state, DataScan dataScan, SentDirectories directories, boolean hasLooked) {
  /**
   * @param holders the nodes that have another copy than the client's own
   * @param doubts why the comparison may miss a difference
   */
  private record Comparison(
      WrittenBind bind,
      DirectoryChoice choice,
      Map<String, String> digests,
      List<Node> holders,
      Set<String> doubts) {}

  /**
   * Asks the nodes, and returns a warning for each bind that they cannot vouch for.
   *
   * @throws RejectedException if a file differs
   */
  List<Note> check(List<ServiceSpec> specs, List<WrittenBind> binds, NodeDisks disks) {
    List<Comparison> comparisons = new ArrayList<>();
    for (WrittenBind bind : binds) {
      bind.use()
          .map(use -> directories.choice(bind, use, dataScan))
          .filter(choice -> (choice.found().isPresent() || !hasLooked) && choice.mustMatch())
          .flatMap(choice -> comparison(specs, bind, choice))
          .ifPresent(comparisons::add);
    }
    Map<String, List<String>> files = new TreeMap<>();
    Map<NodeId, Node> asked = new TreeMap<>();
    for (Comparison one : comparisons) {
      for (Node node : one.holders()) {
        files.computeIfAbsent(one.choice().source(), _ -> List.copyOf(one.digests().keySet()));
        asked.put(node.id(), node);
      }
    }
    Inventory answers =
        asked.isEmpty() ? Inventory.NONE : disks.ask(asked.values(), DataQuery.ofFiles(files));
    List<Note> notes = comparisons.stream().flatMap(one -> judge(one, answers).stream()).toList();
    if (notes.stream().anyMatch(Note::isError)) {
      throw new RejectedException(notes.stream().filter(Note::isError).toList());
    }
    return notes;
  }

  private Optional<Comparison> comparison(
      List<ServiceSpec> specs, WrittenBind bind, DirectoryChoice choice) {
    LocalData data = LocalData.path(choice.source());
    DataCopies copies = dataScan.of(state, data);
    Optional<FileDigests> digests = choice.found().flatMap(ClientDirectory::digests);
    Map<String, String> files = digests.map(FileDigests::files).orElse(Map.of());
    boolean complete = digests.map(FileDigests::complete).orElse(false);
    if (dataScan.cannotSee(copies) || (complete && files.isEmpty())) {
      return Optional.empty();
    }
    ServiceSpec spec =
        specs.stream().filter(one -> one.nameOrEmpty().equals(bind.service())).toList().getFirst();
    Set<String> doubts = new TreeSet<>();
    List<Node> holders = new ArrayList<>();
    for (Node node : nodesOf(spec)) {
      DataReport report = dataScan.inventory().reports().get(node.id());
      Optional.ofNullable(copies.silent().get(node.id())).ifPresent(doubts::add);
      if (report != null
          && copies.isOn(node.id())
          && !choice.isClientsOwn(DataCopies.lookUp(report, data))) {
        holders.add(node);
      }
    }
    if (!holders.isEmpty() && !complete) {
      doubts.add(
          digests.isEmpty()
              ? "the console does not compare files"
              : "some of yours are unreadable, or the stack has more than %s files or %s to compare"
                  .formatted(FileDigests.MAX_FILES, Words.bytes(FileDigests.MAX_BYTES)));
    }
    return Optional.of(
        new Comparison(bind, choice, files, files.isEmpty() ? List.of() : holders, doubts));
  }

  /** A node that is Down or drained counts only if the tasks wait for it. */
  private List<Node> nodesOf(ServiceSpec spec) {
    var besideItsData = MissingFiles.besideItsData(state, dataScan, spec);
    List<Node> nodes =
        DataSearch.nodesOf(state).stream()
            .filter(DataGroup.allowedFor(List.of(spec)).and(node -> besideItsData.test(node.id())))
            .toList();
    List<Node> usable =
        nodes.stream().filter(node -> !NodeConditions.losesTasks(state, node.id())).toList();
    return usable.isEmpty() ? nodes : usable;
  }

  private Optional<Note> judge(Comparison one, Inventory answers) {
    String source = one.choice().source();
    Set<NodeId> stale = new TreeSet<>();
    Set<String> differing = new TreeSet<>();
    for (Node node : one.holders()) {
      DataReport report = answers.reports().get(node.id());
      if (report == null) {
        one.doubts().add(answers.whySilent(node));
        continue;
      }
      Map<String, String> theirs = report.digests().getOrDefault(source, Map.of());
      for (Map.Entry<String, String> file : one.digests().entrySet()) {
        String digest = theirs.get(file.getKey());
        if (digest == null) {
          one.doubts().add(node.displayName() + " cannot read all files");
        } else if (!digest.equals(file.getValue())) {
          stale.add(node.id());
          differing.add(file.getKey());
        }
      }
    }
    String confirm =
        "To keep the node's files as they are, write %sthe absolute path"
            .formatted(one.choice().use().role() == DirectoryUse.Role.READ_ONLY ? "" : ":rw or ");
    if (!stale.isEmpty()) {
      String difference =
          "differs from %s on %s, which tasks would get instead%s. %s. Or copy yours there. %s"
              .formatted(
                  source,
                  Locator.names(state, stale),
                  differing.contains("") ? "" : ": " + Words.names(List.copyOf(differing)),
                  one.choice().howToDeliver(),
                  confirm);
      return Optional.of(SentDirectories.note(one.bind(), Note.Level.ERROR, difference));
    }
    if (one.doubts().isEmpty()) {
      return Optional.empty();
    }
    String doubt =
        "may differ from %s, which tasks get instead: %s. %s"
            .formatted(source, Words.names(List.copyOf(one.doubts())), confirm);
    return Optional.of(SentDirectories.note(one.bind(), Note.Level.WARNING, doubt).asAdvice());
  }
}
