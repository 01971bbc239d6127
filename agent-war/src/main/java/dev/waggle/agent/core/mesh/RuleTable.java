package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.CollectionDiff;
import dev.waggle.model.net.Ipv6;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** One nftables table, and the scripts that install it. Filled once, then only read. */
public final class RuleTable {
  /** The name of Waggle's table in each family. */
  public static final String NAME = "waggle";

  /**
   * An unused chain with one jump to an empty chain, by which a flush is detected. Only a full
   * write adds the jump, because an incremental change that added it would hide a flush.
   */
  private static final String STAMP = "stamp";

  private static final String STAMPED = "stamped";

  private final String family;
  private final List<String> objects = new ArrayList<>();
  private final Map<String, Elements> sets = new LinkedHashMap<>();
  private final Map<String, Chain> chains = new LinkedHashMap<>();

  /** The per-task elements of sets and maps, by set name. */
  private final Map<String, TaskElements> taskElements = new LinkedHashMap<>();

  private Optional<String> versionChain = Optional.empty();

  private record Elements(String kind, String type, Map<String, String> byKey) {}

  private record Chain(String hook, List<String> rules) {}

  /**
   * A table as the kernel has it.
   *
   * @param rules how many each chain has
   * @param elements how many each set and map has
   */
  public record KernelTable(Map<String, Integer> rules, Map<String, Integer> elements) {
    public static final KernelTable NOTHING = new KernelTable(Map.of(), Map.of());
  }

  RuleTable(String family) {
    this.family = family;
  }

  /** Returns an empty table that reuses this one's per-task elements. */
  RuleTable successor() {
    RuleTable next = new RuleTable(family);
    next.taskElements.putAll(taskElements);
    return next;
  }

  public String family() {
    return family;
  }

  /** Valid only for the families ip and ip6. */
  String addressType() {
    return isIpv6() ? "ipv6_addr" : "ipv4_addr";
  }

  boolean isIpv6() {
    return family.equals("ip6");
  }

  boolean matchesFamily(String address) {
    return Ipv6.isIpv6(address) == isIpv6();
  }

  void object(String declaration) {
    objects.add(declaration);
  }

  /** Declares a set; the result adds to it. */
  Consumer<String> set(String name, String type) {
    Map<String, String> byKey = new LinkedHashMap<>();
    sets.put(name, new Elements("set", type, byKey));
    return key -> byKey.put(key, "");
  }

  /** Declares a map; the result puts into it. */
  BiConsumer<String, String> map(String name, String type) {
    Map<String, String> byKey = new LinkedHashMap<>();
    sets.put(name, new Elements("map", type, byKey));
    return byKey::put;
  }

  /** Fills a declared set or map; an element of a map is {@code KEY : VALUE}. */
  void fill(String name, Map<String, TaskElements.Tasks> byService) {
    taskElements.put(name, taskElements(name).next(byService));
  }

  private TaskElements taskElements(String name) {
    return taskElements.getOrDefault(name, TaskElements.NONE);
  }

  /** Declares a base chain. */
  void hook(String name, String hook) {
    chains.put(name, new Chain(hook + ";", new ArrayList<>()));
  }

  /** Appends to a chain, which need not be declared. */
  void rules(String chain, String... rules) {
    Collections.addAll(
        chains.computeIfAbsent(chain, _ -> new Chain("", new ArrayList<>())).rules(), rules);
  }

  /** Returns the counts that a listing of this table shows if nobody has changed it. */
  public KernelTable expectedCounts() {
    Map<String, Integer> rules = new HashMap<>(Map.of(STAMP, 1, STAMPED, 0, versionChain(), 0));
    chains.forEach((name, chain) -> rules.put(name, chain.rules().size()));
    Map<String, Integer> elements = new HashMap<>();
    sets.forEach(
        (name, set) -> elements.put(name, set.byKey().size() + taskElements(name).count()));
    return new KernelTable(rules, elements);
  }

  /**
   * Returns a constant-time probe for {@code nft --check}. It fails with "busy" unless the table
   * was flushed, and with "No such file" if the kernel has another version of the table.
   */
  public String probe() {
    return "delete chain %1$s %2$s %3$s ; delete chain %1$s %2$s %4$s"
        .formatted(family, NAME, versionChain(), STAMPED);
  }

  /** Whether the kernel has this version of the table, even if it was changed since. */
  public boolean isVersionIn(KernelTable found) {
    return found.rules().containsKey(versionChain());
  }

  /** Returns a script that deletes the family's table, if it exists. */
  public static String deletion(String family) {
    return "add table %1$s %2$s\ndelete table %1$s %2$s\n".formatted(family, NAME);
  }

  /** Returns a script that rewrites the whole table. Hooks and conntrack timeouts stay. */
  public String rewriteScript(KernelTable found) {
    StringBuilder script = new StringBuilder("table " + family + " " + NAME + " {\n");
    objects.forEach(object -> script.append(object).append('\n'));
    sets.forEach(
        (name, set) -> script.append("%s %s { %s; }\n".formatted(set.kind(), name, set.type())));
    script.append("chain " + STAMP + " {\n}\n}\n");
    RuleTable emptied = new RuleTable(family);
    emptied.objects.addAll(objects);
    if (!found.equals(KernelTable.NOTHING)) {
      appendCommand(script, "flush table", "");
    }
    found.elements().keySet().stream()
        .sorted()
        .forEach(name -> {
          Elements set = sets.get(name);
          appendCommand(script, set == null ? "delete set" : "flush " + set.kind(), name);
        });
    found.rules().keySet().stream()
        .filter(name ->
            !chains.containsKey(name) && !List.of(STAMP, STAMPED, versionChain()).contains(name))
        .sorted()
        .forEach(emptied::rules);
    script.append(differences(emptied));
    appendCommand(script, "add chain", versionChain());
    appendCommand(script, "add chain", STAMPED);
    appendCommand(script, "flush chain", STAMP);
    appendCommand(script, "add rule", STAMP + " jump " + STAMPED);
    return script.toString();
  }

  /** Returns a script with only the changes since {@code before}; empty if there are none. */
  public String updateScript(RuleTable before) {
    if (!sets.keySet().equals(before.sets.keySet())) {
      return rewriteScript(
          before.expectedCounts()); // the first network with IPv6 has come, or the last has gone
    }
    String differences = differences(before);
    if (versionChain().equals(before.versionChain())) {
      return differences;
    }
    StringBuilder script = new StringBuilder(differences);
    appendCommand(script, "add chain", versionChain());
    appendCommand(script, "delete chain", before.versionChain());
    return script.toString();
  }

  private String differences(RuleTable before) {
    StringBuilder script = new StringBuilder();
    objects.stream()
        .filter(object -> !before.objects.contains(object))
        .forEach(object -> script.append("table %s %s {\n%s\n}\n".formatted(family, NAME, object)));
    chains.forEach((name, chain) -> {
      if (!before.chains.containsKey(name)) {
        appendCommand(
            script,
            "add chain",
            chain.hook().isEmpty() ? name : name + " { " + chain.hook() + " }");
      }
    });
    chains.forEach((name, chain) -> {
      if (!chain.equals(before.chains.get(name))) {
        if (before.chains.containsKey(name)) {
          appendCommand(script, "flush chain", name);
        }
        chain.rules().forEach(rule -> appendCommand(script, "add rule", name + " " + rule));
      }
    });
    sets.forEach((name, set) -> {
      Elements current = before.sets.get(name);
      elements(
          script,
          name,
          current == null ? Map.of() : current.byKey(),
          set.byKey(),
          taskElements(name).since(before.taskElements(name)));
    });
    before.chains.keySet().stream()
        .filter(name -> !chains.containsKey(name))
        .forEach(name -> appendCommand(script, "delete chain", name));
    return script.toString();
  }

  private void elements(
      StringBuilder script,
      String set,
      Map<String, String> current,
      Map<String, String> wanted,
      CollectionDiff<String> tasks) {
    List<String> toDelete = new ArrayList<>();
    tasks.removed().forEach(element -> toDelete.add(key(element)));
    current.forEach((key, value) -> {
      if (!value.equals(wanted.get(key))) {
        toDelete.add(key);
      }
    });
    List<String> toAdd = new ArrayList<>(tasks.added());
    wanted.forEach((key, value) -> {
      if (!value.equals(current.get(key))) {
        toAdd.add(value.isEmpty() ? key : key + " : " + value);
      }
    });
    if (!toDelete.isEmpty()) {
      appendCommand(script, "delete element", set + " { " + String.join(", ", toDelete) + " }");
    }
    if (!toAdd.isEmpty()) {
      appendCommand(script, "add element", set + " { " + String.join(", ", toAdd) + " }");
    }
  }

  private static String key(String element) {
    int value = element.indexOf(" : ");
    return value < 0 ? element : element.substring(0, value);
  }

  /** Names an empty chain by a hash of the content, to detect a restored older table. */
  private String versionChain() {
    if (versionChain.isEmpty()) {
      StringBuilder text = new StringBuilder();
      sets.forEach((name, set) -> {
        text.append(name).append(set.type()).append(taskElements(name).digest());
        set.byKey().forEach((key, value) -> text.append(key).append('=').append(value));
      });
      chains.forEach((name, chain) -> {
        text.append(name).append(chain.hook());
        chain.rules().forEach(text::append);
      });
      // Not the maps' own hash codes: they are sums, in which swapped targets cancel out.
      versionChain = Optional.of("s-" + Integer.toHexString(text.toString().hashCode()));
    }
    return versionChain.get();
  }

  private void appendCommand(StringBuilder script, String command, String rest) {
    script
        .append(command)
        .append(' ')
        .append(family)
        .append(" " + NAME + " ")
        .append(rest)
        .append('\n');
  }
}
