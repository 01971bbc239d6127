package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The MAC addresses that the mesh translates for tasks, a line each: task, network, address. Only
 * the engine knows them, and it may not answer when the next node takes the mesh over.
 */
final class MacFile {
  private final Path file;

  MacFile(Path directory) {
    file = directory.resolve("macs");
  }

  Audit read() {
    Map<String, Map<NetworkId, String>> macs = new HashMap<>();
    HostFiles.read(file)
        .lines()
        .map(line -> line.split(" "))
        .filter(words -> words.length == 3 && Ids.isWellFormed(words[1]))
        .forEach(
            words ->
                macs.computeIfAbsent(words[0], task -> new HashMap<>())
                    .put(new NetworkId(words[1]), words[2]));
    return new Audit(macs, List.of());
  }

  void write(Audit audit) {
    List<String> lines = new ArrayList<>();
    audit
        .macs()
        .forEach(
            (task, macs) ->
                macs.forEach(
                    (network, mac) -> lines.add(task + " " + network.value() + " " + mac)));
    HostFiles.replace(file, String.join("\n", lines.stream().sorted().toList()));
  }
}
