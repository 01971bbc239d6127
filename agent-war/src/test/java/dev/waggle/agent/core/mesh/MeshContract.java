package dev.waggle.agent.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Shop;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which task of the {@link Shop} gets a connection, and which client address it sees. Runs
 * against both the plan and real kernels.
 */
public abstract class MeshContract {
  protected static final String REFUSED = "refused";
  protected static final String SILENCE = "silence";

  /** Applies this table on all machines. */
  protected abstract void applyTable(NetworkTable table);

  /**
   * Connects twice.
   *
   * @param from a task, {@code host1} to {@code host3}, {@code host9} outside of the swarm, {@code
   *     desk} at 10.200.1.77 on the LAN, or {@code project}, a container on a network of the first
   *     engine
   * @return each "TASK sees ADDRESS", {@link #REFUSED} or {@link #SILENCE}
   */
  protected abstract Set<String> ask(String from, String address, int port);

  /** Returns the addresses that a name resolves to in a task. */
  protected abstract List<String> resolve(String task, String name);

  /** Starts tasks that the {@link Shop#TABLE} lacks. */
  protected void run(MemberRow... tasks) {}

  @BeforeEach
  protected void the_shop_runs() {
    applyTable(Shop.TABLE);
  }

  @Test
  protected void tasks_reach_each_other_on_one_machine_and_on_two() {
    assertThat(ask("web1", "10.200.1.13", 80)).containsOnly("shopdb sees 10.200.1.11");
    assertThat(ask("web2", "10.200.1.13", 80)).containsOnly("shopdb sees 10.200.1.12");
  }

  @Test
  protected void a_virtual_address_leads_to_the_tasks_in_turn() {
    assertThat(ask("shopdb", "10.200.1.2", 80))
        .containsOnly("web1 sees 10.200.1.13", "web2 sees 10.200.1.13");
  }

  @Test
  protected void a_task_reaches_itself_by_its_virtual_address() {
    assertThat(ask("shopdb", "10.200.1.3", 80)).containsOnly("shopdb sees 10.200.1.1");
  }

  @Test
  protected void without_a_task_a_client_is_refused() {
    assertThat(ask("web1", "10.200.1.6", 80)).containsOnly(REFUSED);
    assertThat(ask("web1", "10.200.1.6", 8080)).containsOnly(REFUSED);
    assertThat(ask("host9", "10.71.0.1", 8082)).containsOnly(REFUSED);
  }

  @Test
  protected void every_machine_answers_on_a_published_port_and_the_task_sees_the_client() {
    for (int asked = 1; asked <= 3; asked++) {
      assertThat(ask("host9", "10.71.0." + asked, 8080))
          .containsOnly("web1 sees 10.71.0.9", "web2 sees 10.71.0.9");
    }
  }

  @Test
  protected void a_service_may_ask_to_see_the_node_instead() {
    for (int asked = 1; asked <= 3; asked++) {
      assertThat(ask("host9", "10.71.0." + asked, 8081))
          .containsOnly("vpn1 sees 10.200.0.25" + asked);
    }
  }

  @Test
  protected void an_enlarged_ingress_serves_old_and_new_tasks_on_every_machine() {
    applyTable(Shop.enlarged());
    run(Shop.member(Shop.enlarged(), "web3"), Shop.member(Shop.enlarged(), "vpn2"));

    for (int asked = 1; asked <= 3; asked++) {
      assertThat(ask("host9", "10.71.0." + asked, 8080))
          .containsOnly("web1 sees 10.71.0.9", "web3 sees 10.71.0.9");
      assertThat(ask("host9", "10.71.0." + asked, 8081))
          .containsOnly("vpn2 sees " + (asked < 3 ? "10.200.0.25" + asked : "10.200.4.253"));
      assertThat(ask("web3", "10.71.0." + asked, 8080))
          .map(answer -> answer.split(" ")[0])
          .containsOnly("web1", "web3");
    }
    assertThat(ask("vpn2", "10.200.4.17", 80)).containsOnly(SILENCE);
    assertThat(ask("vpn2", "10.200.0.11", 80)).containsOnly(SILENCE);
  }

  @Test
  protected void machines_and_tasks_reach_a_published_port_on_every_machine() {
    String[] answers = {"web1 sees " + localClient(), "web2 sees " + localClient()};
    assertThat(ask("host1", "127.0.0.1", 8080)).containsOnly(answers);
    assertThat(ask("project", "10.71.0.1", 8080)).containsOnly(answers);
    for (String from : List.of("host1", "host2", "host3", "web1", "vpn1", "blogdb", "desk")) {
      for (int asked = 1; asked <= 3; asked++) {
        assertThat(ask(from, "10.71.0." + asked, 8080))
            .as(from + " asks host" + asked)
            .map(answer -> answer.split(" ")[0])
            .containsOnly("web1", "web2");
      }
    }
  }

  @Test
  protected void networks_are_apart() {
    assertThat(ask("web2", "10.200.2.16", 80)).containsOnly(SILENCE);
    assertThat(ask("web1", "10.200.2.16", 80)).containsOnly(SILENCE);
    assertThat(ask("web1", "10.200.2.3", 80)).containsOnly(SILENCE);
  }

  @Test
  protected void the_host_and_a_compose_project_are_on_no_overlay() {
    assertThat(ask("host1", "10.200.1.13", 80)).containsOnly(SILENCE);
    assertThat(ask("host1", "10.200.1.2", 80)).containsOnly(SILENCE);
    assertThat(ask("project", "10.200.1.13", 80)).containsOnly(SILENCE);
  }

  @Test
  protected void tasks_do_not_meet_on_ingress() {
    assertThat(ask("web2", "10.200.0.15", 80)).containsOnly(SILENCE);
    assertThat(ask("web1", "10.200.0.15", 80)).containsOnly(SILENCE);
  }

  @Test
  protected void a_task_that_comes_or_leaves_is_reached_by_its_own_address_only() {
    for (TrafficState trafficState : List.of(TrafficState.NOT_YET_SERVING, TrafficState.LEAVING)) {
      applyTable(Shop.with("web2", trafficState));

      assertThat(ask("host9", "10.71.0.2", 8080)).containsOnly("web1 sees 10.71.0.9");
      assertThat(ask("blogdb", "10.200.1.2", 80)).containsOnly("web1 sees 10.200.1.14");
      assertThat(ask("blogdb", "10.200.1.12", 80)).containsOnly("web2 sees 10.200.1.14");
      assertThat(resolve("blogdb", "tasks.web")).containsOnly("10.200.1.11");
    }
  }

  @Test
  protected void an_encrypted_network_carries_connections() {
    assertThat(ask("blogdb", "10.200.3.3", 80)).containsOnly("shopdb sees 10.200.3.14");
  }

  @Test
  protected void names_stand_for_virtual_addresses_and_tasks() {
    for (String name : List.of("web", "shop_web", "WEB", "web.front")) {
      assertThat(resolve("blogdb", name)).as(name).containsOnly("10.200.1.2");
    }
    assertThat(resolve("blogdb", "tasks.web")).containsOnly("10.200.1.11", "10.200.1.12");
    assertThat(resolve("blogdb", "web2")).containsOnly("10.200.1.12");
    assertThat(resolve("blogdb", "web2.front")).containsOnly("10.200.1.12");
    assertThat(resolve("shopdb", "bank.example")).containsOnly("10.200.2.16");
    assertThat(resolve("vault1", "db")).containsOnly("10.200.2.3");
    assertThat(resolve("web1", "vault")).isEmpty();
    assertThat(resolve("vpn1", "web")).isEmpty();
  }

  @Test
  protected void each_stack_finds_its_own_db_even_while_that_has_no_task() {
    assertThat(resolve("web2", "db")).containsOnly("10.200.1.3");
    assertThat(resolve("blogdb", "db")).containsOnly("10.200.1.4");
    assertThat(resolve("web2", "blog_db")).containsOnly("10.200.1.4");

    applyTable(Shop.with("shopdb", TrafficState.NOT_YET_SERVING));

    assertThat(resolve("web2", "tasks.db")).isEmpty();
  }

  /** Returns the source address that a task sees for a client on the first machine. */
  protected String localClient() {
    return "10.71.0.1";
  }
}
