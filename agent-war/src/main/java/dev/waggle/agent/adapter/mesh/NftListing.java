package dev.waggle.agent.adapter.mesh;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.waggle.agent.core.mesh.RuleTable;
import dev.waggle.agent.core.mesh.RuleTable.KernelTable;
import dev.waggle.agent.os.Programs;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * One of the mesh's tables as nft lists it.
 *
 * @param packets packet counts by counter name
 */
record NftListing(KernelTable found, Map<String, Long> packets) {
  static final NftListing NOTHING = new NftListing(KernelTable.NOTHING, Map.of());

  static NftListing of(String family) {
    Programs.ExitResult listed = Programs.run("nft -j list table " + family + " " + RuleTable.NAME);
    return !listed.succeeded() && listed.err().contains("No such file")
        ? NOTHING
        : byFamily(listed).getOrDefault(family, NOTHING);
  }

  /** Parses the mesh's tables from the output of {@code nft -j list}. */
  static Map<String, NftListing> byFamily(Programs.ExitResult listed) {
    Map<String, NftListing> tables = new HashMap<>();
    listed.parse(json -> {
      while (json.nextToken() != null && json.currentToken() != JsonToken.START_ARRAY) {
        // skip to the array of items
      }
      while (json.nextToken() == JsonToken.START_OBJECT) {
        readItem(json.nextFieldName(), json, tables);
        json.nextToken();
      }
    });
    return tables;
  }

  private static void readItem(String kind, JsonParser json, Map<String, NftListing> tables)
      throws IOException {
    Map<String, String> fields = new HashMap<>();
    int elements = 0;
    json.nextToken();
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      if (json.nextToken().isScalarValue()) {
        fields.put(field, json.getText());
      } else if (field.equals("elem") && json.isExpectedStartArrayToken()) {
        while (json.nextToken() != JsonToken.END_ARRAY) {
          json.skipChildren();
          elements++;
        }
      } else {
        json.skipChildren();
      }
    }
    if (!RuleTable.NAME.equals(fields.get("table"))) {
      return;
    }
    NftListing table =
        tables.computeIfAbsent(
            fields.getOrDefault("family", ""),
            _ ->
                new NftListing(new KernelTable(new HashMap<>(), new HashMap<>()), new HashMap<>()));
    String name = fields.getOrDefault("name", "");
    switch (kind) {
      case "chain" -> table.found.rules().putIfAbsent(name, 0);
      case "rule" -> table.found.rules().merge(fields.getOrDefault("chain", ""), 1, Integer::sum);
      case "set", "map" -> table.found.elements().put(name, elements);
      case "counter" -> table.packets.put(name, Long.valueOf(fields.getOrDefault("packets", "0")));
      default -> {}
    }
  }
}
