package dev.waggle.agent.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.mesh.MeshDevices.DeviceAddress;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.PeerProbes;
import dev.waggle.agent.core.network.RandomTables;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.agent.core.network.TableCorrections;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.testing.SeedShare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies only the differences between successive plans to a fake kernel. The result must equal a
 * plan built from scratch for the last table.
 */
class PlansPropertyTest {
  private static final MeshRules.Host HOST = PlainRules.host(true, true, Audit.CLEAN);
  private static final Optional<String> TUNNEL = Optional.of("wt-0");

  static LongStream seeds() {
    return SeedShare.current().of(1, 24);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(SeedShare.TAG)
  void the_steps_between_plans_lead_to_the_plan_of_the_last_table(long seed) {
    RandomTables tables = new RandomTables(seed);
    MeshPlan plan = MeshPlan.of(Shop.desired(1, tables.table()));
    RuleTable rules = rules(plan, Optional.empty());
    Kernel kernel = new Kernel(plan, rules);
    for (int step = 0; step < 20; step++) {
      DesiredNetworks told = Shop.desired(1, tables.next());
      DesiredNetworks desired =
          told.with(TableCorrections.withBestMembers(told, Set.of(), false, PeerProbes.UNKNOWN));
      MeshPlan next = plan.next(desired);
      RuleTable nextRules = rules(next, Optional.of(rules));
      kernel.load(nextRules.updateScript(rules));
      PlannedDevices before = meshDevices(plan);
      kernel.run(
          meshDevices(next)
              .stepsFrom(before, before.devices())
              .orElseGet(() -> new DeviceChanges(before.full(), meshDevices(next).full())));

      MeshPlan anew = MeshPlan.of(desired);
      RuleTable rulesAnew = rules(anew, Optional.empty());
      Kernel fresh = new Kernel(anew, rulesAnew);
      assertThat(kernel.withoutTurns()).as("step %s", step).isEqualTo(fresh.withoutTurns());
      assertThat(kernel.entries).isEqualTo(fresh.entries);
      assertThat(next.localMembers()).isEqualTo(anew.localMembers());
      assertThat(next.troubles()).isEqualTo(anew.troubles());
      assertThat(next.endpoints().senders()).isEqualTo(anew.endpoints().senders());
      assertThat(nextRules.expectedCounts().elements())
          .isEqualTo(rulesAnew.expectedCounts().elements());
      assertThat(nextRules.expectedCounts())
          .isEqualTo(rules(next, Optional.empty()).expectedCounts());
      assertThat(kernel.elements).isEqualTo(new Kernel(next, nextRules).elements);
      if (loses(plan, next)) {
        assertThat(new UdpFlows(next).mayHaveStale(new UdpFlows(plan))).isTrue();
      }
      plan = next;
      rules = nextRules;
    }
  }

  @Test
  void a_task_that_leaves_a_large_service_moves_only_one_other() {
    MemberRow model = Shop.member(Shop.TABLE, "web2");
    List<MemberRow> tasks =
        IntStream.range(20, 220)
            .mapToObj(i ->
                model
                    .withId(Shop.id("many" + i + "x"))
                    .withAddresses(List.of(MemberRow.Address.of(Shop.FRONT.id(), "10.200.1." + i))))
            .toList();
    NetworkTable large = Shop.TABLE.apply(NetworkTable.EMPTY.withMembers(tasks), List.of());
    MeshPlan plan = MeshPlan.of(Shop.desired(1, large));
    RuleTable rules = rules(plan, Optional.empty());

    MeshPlan next =
        plan.next(Shop.desired(1, large.apply(NetworkTable.EMPTY, List.of(tasks.get(90).id()))));

    assertThat(rules(next, Optional.of(rules)).updateScript(rules).lines())
        .filteredOn(line -> line.contains(" element "))
        .map(line -> line.split(", ").length)
        .containsExactly(2, 1);
  }

  @Test
  void entries_that_a_listing_doubts_are_set_as_they_should_be_by_now() {
    PlannedDevices listed = meshDevices(MeshPlan.of(Shop.desired(1, Shop.TABLE)));
    Map<DeviceAddress, String> arp = new HashMap<>(listed.full().arp());
    arp.remove(new DeviceAddress("wx-front0000000", "10.200.1.12"));
    arp.remove(new DeviceAddress("wx-front0000000", "10.200.1.14"));
    arp.put(new DeviceAddress("eth0", "192.0.2.1"), "02:00:00:00:00:01");
    NetworkTable later = Shop.TABLE.apply(NetworkTable.EMPTY, List.of(Shop.id("web2")));

    DeviceChanges steps =
        meshDevices(MeshPlan.of(Shop.desired(1, later)))
            .repairSteps(listed.differences(arp, listed.full().fdb()));

    assertThat(steps.ip())
        .containsOnly(
            "neigh del 10.200.1.12 dev wx-front0000000",
            "neigh replace 10.200.1.14 dev wx-front0000000 lladdr 02:42:0a:c8:01:0e nud permanent");
    assertThat(steps.bridge()).isEmpty();
  }

  private static boolean loses(MeshPlan before, MeshPlan after) {
    Map<String, List<String>> now = new HashMap<>();
    after.virtualIps().forEach(one -> now.put(one.ip(), one.targets()));
    return before.virtualIps().stream()
        .anyMatch(one -> !now.getOrDefault(one.ip(), List.of()).containsAll(one.targets()));
  }

  private static RuleTable rules(MeshPlan plan, Optional<RuleTable> before) {
    return MeshRules.of(plan, PlainRules.NO_NAMES, HOST, before.stream().toList()).getFirst();
  }

  private static PlannedDevices meshDevices(MeshPlan plan) {
    return new PlannedDevices(plan, true, TUNNEL);
  }

  /** A fake kernel. Like a real one, it rejects duplicate adds and deletes of missing entries. */
  private static final class Kernel {
    private final Map<String, String> elements = new HashMap<>();
    private final Map<String, List<String>> chains = new HashMap<>();
    private final Map<DeviceAddress, String> entries = new HashMap<>();

    Kernel(MeshPlan plan, RuleTable rules) {
      load(rules.rewriteScript(RuleTable.KernelTable.NOTHING));
      run(new DeviceChanges(MeshDevices.NOTHING, meshDevices(plan).full()));
    }

    void load(String script) {
      for (String line : script.lines().filter(one -> one.contains(" ip waggle ")).toList()) {
        String[] words = line.split(" ", 6);
        switch (words[0] + " " + words[1]) {
          case "add chain", "flush chain" -> chains.put(words[4], new ArrayList<>());
          case "delete chain" -> assertThat(chains.remove(words[4])).as(line).isNotNull();
          case "add rule" -> chains.getOrDefault(words[4], List.of()).add(words[5]);
          case "add element", "delete element" ->
              elements(words[0].equals("add"), words[4], words[5]);
          default -> assertThat(line).startsWith("table");
        }
      }
    }

    private void elements(boolean add, String set, String braced) {
      for (String element : braced.substring(2, braced.length() - 2).split(", ", -1)) {
        int colon = element.indexOf(" : ");
        String key = set + " " + (colon < 0 ? element : element.substring(0, colon));
        if (add
            ? elements.put(key, element.substring(colon + 1)) != null
            : elements.remove(key) == null) {
          throw new AssertionError("refused: " + key);
        }
      }
    }

    void run(DeviceChanges steps) {
      for (String line : Stream.concat(steps.ip().stream(), steps.bridge().stream()).toList()) {
        String[] words = line.split(" ", 6);
        if (line.startsWith("link del")) {
          entries.keySet().removeIf(at -> at.device().equals(words[2]));
        } else if (line.startsWith("neigh del") || line.startsWith("fdb del")) {
          assertThat(entries.remove(new DeviceAddress(words[4], words[2]))).as(line).isNotNull();
        } else if (line.endsWith("permanent") && !words[2].equals(MeshDevices.RETURN_HOP)) {
          entries.put(new DeviceAddress(words[4], words[2]), words[5]);
        }
      }
    }

    /** Returns the rules, ignoring the order of each load balancer's backends. */
    List<String> withoutTurns() {
      List<String> all = new ArrayList<>();
      elements.forEach((key, value) -> {
        boolean turn = key.startsWith("targets ") || key.startsWith("backends ");
        all.add(key);
        all.add((turn ? key.substring(0, key.lastIndexOf(' ')) : key) + value);
      });
      chains.forEach((name, rules) -> {
        if (!name.equals("stamp") && !name.startsWith("s-")) {
          all.add(name + rules);
        }
      });
      Collections.sort(all);
      return all;
    }
  }
}
