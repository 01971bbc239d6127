package dev.waggle.manager.app.console;

import static dev.waggle.manager.app.console.ConsoleManager.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.session.Requester;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.commands.session.SessionSummary;
import dev.waggle.manager.core.commands.session.SignIn;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.id.ConsoleSessionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what is revoked when an administrator's session ends. */
@Timeout(60)
class EndedSessionsTest {
  @TempDir private Path dir;
  private final Map<String, ConsoleSessionId> ids = new HashMap<>();
  private ConsoleManager manager;

  @BeforeEach
  void open() throws IOException {
    manager =
        new ConsoleManager(
            Clusters.clusterWith(Clusters.cluster()),
            new ConsoleOptions(Optional.empty(), Optional.empty()),
            dir,
            TestNode.LONG_TIMEOUTS);
    manager.node.openCluster();
    session("anna", ROOT);
    session("ben", ROOT);
  }

  @AfterEach
  void close() throws IOException {
    manager.close();
  }

  private String link(String name, Requester by) {
    return manager
        .logins(by)
        .createLink(new LinkRequest(Optional.of(name), Optional.empty(), Optional.empty()))
        .code();
  }

  private void session(String name, Requester by) {
    ids.put(
        name, manager.logins(ROOT).open(new SignIn(link(name, by), false, false)).session().id());
  }

  private Requester as(String name) {
    return new Requester(name + " @ host1", Optional.ofNullable(ids.get(name)));
  }

  private void end(String name, Requester by) {
    manager.logins(by).end(ids.get(name).value(), false);
  }

  private void signOut(String name) {
    manager.logins(as(name)).end(ids.get(name).value(), true);
  }

  private List<String> names() {
    return manager.logins(ROOT).list().stream().map(SessionSummary::name).sorted().toList();
  }

  private void annaInvitesBobWhoInvitesCarl() {
    session("bob", as("anna"));
    session("carl", as("bob"));
    link("unopened", as("carl"));
  }

  @Test
  void all_that_a_session_made_ends_with_it_in_one_change() {
    annaInvitesBobWhoInvitesCarl();
    session("guest", as("ben"));
    manager.sent.clear();

    end("anna", as("ben"));

    assertThat(names()).containsExactly("ben", "guest");
    assertThat(manager.sent).hasSize(1);
  }

  @Test
  void signing_out_keeps_the_others_but_saves_none_of_them() {
    annaInvitesBobWhoInvitesCarl();
    signOut("bob");
    signOut("anna");
    assertThat(names()).containsExactly("ben", "carl", "unopened");

    end("anna", ROOT);

    assertThat(names()).containsExactly("ben");
    assertThatThrownBy(() -> end("anna", ROOT)).hasMessageContaining("not found");
  }

  @Test
  void sessions_that_a_released_version_stored_end_with_any_administrator_who_may_have_made_them() {
    manager.leaderIsReleased = true;
    annaInvitesBobWhoInvitesCarl();
    signOut("bob");
    manager.leaderIsReleased = false;
    session("dora", as("carl"));
    signOut("carl");
    manager.clusterMillis++;
    session("later", ROOT);

    end("later", ROOT);
    assertThat(names()).containsExactly("anna", "ben", "dora", "unopened");

    end("anna", ROOT);
    assertThat(names()).containsExactly("ben");
  }

  @Test
  void one_whom_a_released_version_invited_saves_nobody_by_signing_out() {
    manager.leaderIsReleased = true;
    session("bob", as("anna"));
    session("before", as("bob"));
    manager.leaderIsReleased = false;
    session("after", as("bob"));
    link("unopened", as("after"));
    session("guest", as("ben"));
    signOut("bob");

    end("bob", ROOT);

    assertThat(names()).containsExactly("anna", "ben", "guest");
  }

  @Test
  void a_maker_of_whom_no_trace_is_left_gets_the_advice_to_end_all() {
    manager.leaderIsReleased = true;
    session("bob", as("anna"));
    manager.leaderIsReleased = false;
    signOut("anna");

    assertThatThrownBy(() -> end("anna", ROOT))
        .hasMessageContainingAll("not found", "waggle console end all");
    assertThat(names()).containsExactly("ben", "bob");
  }

  @Test
  void the_list_says_what_will_end_and_a_request_may_keep_it() {
    annaInvitesBobWhoInvitesCarl();
    assertThat(manager.logins(ROOT).list())
        .extracting(one ->
            one.name() + " " + one.made().size() + " " + one.createdBy().replaceAll(" @.*", ""))
        .containsExactlyInAnyOrder(
            "anna 3 root",
            "ben 0 root",
            "bob 2 anna",
            "carl 1 bob (by anna)",
            "unopened 0 carl (by anna via bob)");

    manager.logins(ROOT).end(ids.get("bob").value(), true);
    assertThat(names()).containsExactly("anna", "ben", "carl", "unopened");

    end("anna", as("anna"));
    assertThat(names()).containsExactly("ben");
  }

  @Test
  void a_chain_of_invitations_has_an_end_and_names_its_first_maker_within_the_historys_column() {
    String last = "anna";
    for (int i = 0; i < 16; i++) {
      String name = i + "x".repeat(60);
      session(
          name, new Requester(last + " @ " + "h".repeat(64), Optional.ofNullable(ids.get(last))));
      last = name;
    }
    Requester deepest = as(last);

    assertThatThrownBy(() -> link("more", deepest)).hasMessageContaining("chain of 16");
    assertThat(manager.logins(ROOT).list())
        .extracting(SessionSummary::createdBy)
        .allMatch(by -> by.length() <= 200 && by.matches("root.*|anna @.*|.*\\(by anna.*"));
  }

  @Test
  void a_write_that_waited_while_its_session_ended_is_refused() {
    session("bob", as("anna"));
    Command<Boolean> write =
        SessionCommands.inSession(ids.get("bob"), "bob @ host1", (_, _) -> Verdict.accepted(true));
    assertThat(write.decide(new Draft(manager.state), Clusters.at(0)).orThrow()).isTrue();

    end("anna", ROOT);

    assertThatThrownBy(() -> write.decide(new Draft(manager.state), Clusters.at(0)).orThrow())
        .hasMessageContaining("no valid session");
  }
}
