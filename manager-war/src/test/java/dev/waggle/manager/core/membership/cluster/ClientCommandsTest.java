package dev.waggle.manager.core.membership.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RemoteClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientCommandsTest {
  private final CommandRunner runner = ClusterCommandsTest.founded();

  private static Command<String> add(String name, String key, String... hosts) {
    return ClientCommands.add(
        new ClientRequest(name, "", Optional.empty(), List.of(hosts), Optional.empty()), key);
  }

  private Cluster cluster() {
    return runner.state().cluster().orElseThrow();
  }

  private String refusal(String name, String key, int daysLater) {
    Instant then = cluster().updatedAt().plus(Duration.ofDays(daysLater));
    return ClientRules.refusal(cluster(), name, key, then).orElse("");
  }

  private void change(UnaryOperator<Cluster.Bookkeeping> how) {
    runner.done((draft, _) -> {
      draft.put(cluster().withBookkeeping(how.apply(cluster().bookkeeping())));
      return Verdict.accepted("");
    });
  }

  private Node managerReports(Optional<String> trust) {
    Node was = runner.state().nodes().stream().findFirst().orElseThrow();
    Node now = was.withBookkeeping(was.bookkeeping().withTrust(trust));
    return runner.done((draft, _) -> {
      draft.put(now);
      return Verdict.accepted(now);
    });
  }

  @Test
  void a_client_counts_with_its_key_until_its_date() {
    runner.done(add("anna", "k"));
    assertThat(refusal("anna", "k", 89)).isEmpty();
    assertThat(refusal("anna", "k", 91)).contains("expired at");
    assertThat(refusal("anna", "other", 0)).contains("is not known");
    assertThat(refusal("bob", "k", 0)).contains("is not known");
  }

  /** An older manager compares the stored key with the digest, as this does. */
  @Test
  void a_stack_s_key_is_not_known_without_its_stack() {
    runner.done(add("ci", RemoteClient.keyOf("k", "shop")));
    assertThat(refusal("ci", RemoteClient.keyOf("k", "shop"), 0)).isEmpty();
    assertThat(refusal("ci", "k", 0)).contains("is not known");
  }

  @Test
  void a_client_is_warned_for_thirty_days_and_renewed_unless_it_was_revoked() {
    runner.done(add("anna", "k"));
    RemoteClient anna = ClientRules.named(cluster(), "anna").orElseThrow();
    assertThat(ClientRules.expiryWarning(anna, anna.createdAt().plus(Duration.ofDays(59))))
        .isEmpty();
    assertThat(ClientRules.expiryWarning(anna, anna.createdAt().plus(Duration.ofDays(61))))
        .hasValueSatisfying(text -> assertThat(text).contains("waggle client renew anna"));

    runner.done(ClientCommands.renew("anna", Optional.of(Duration.ofDays(200))));
    runner.done(ClientCommands.renew("anna", Optional.empty()));

    assertThat(refusal("anna", "k", 199)).isEmpty();
    runner.done(ClientCommands.revoke("anna"));
    assertThat(runner.refused(() -> ClientCommands.renew("anna", Optional.empty())))
        .contains("was revoked");
  }

  @Test
  void a_name_that_is_given_again_does_not_bring_the_revoked_key_back() {
    runner.done(add("anna", "old"));
    assertThat(runner.refused(() -> add("anna", "new"))).contains("has a valid certificate");
    runner.done(ClientCommands.revoke("anna"));
    assertThat(refusal("anna", "old", 0)).contains("was revoked");
    runner.done(add("anna", "new"));
    assertThat(refusal("anna", "old", 0)).contains("is not known");
    assertThat(refusal("anna", "new", 0)).isEmpty();
    assertThat(runner.refused(() -> ClientCommands.revoke("bob")))
        .isEqualTo("client bob not found");
  }

  @Test
  void a_rotation_ends_the_clients_from_before_it_only() {
    runner.done(add("before", "k"));
    change(kept ->
        kept.withRootRotation(
            Optional.of(
                new Cluster.RootRotation(
                    "key B", "B", "crossed", "", cluster().joinTokens().orElseThrow()))));
    runner.done(add("during", "k"));
    assertThat(refusal("before", "k", 0)).isEmpty();
    String first = cluster().bookkeeping().caCertPem();
    managerReports(Optional.of(cluster().bookkeeping().trustMark()));
    runner.done((draft, context) -> {
      new RootRotator().decide(draft, context);
      return Verdict.accepted("");
    });
    assertThat(refusal("before", "k", 0)).contains("rotation");
    assertThat(refusal("during", "k", 0)).isEmpty();
    change(kept -> kept.withCaCertPem(first));
    assertThat(refusal("before", "k", 0)).as("its root is back").contains("rotation");
  }

  @Test
  void ended_clients_make_room_and_valid_ones_do_not() {
    IntStream.range(0, ClientCommands.MAX_CLIENTS)
        .forEach(i -> runner.done(add("c" + i, "k", "h" + i % ClientCommands.MAX_HOSTS)));
    assertThat(runner.refused(() -> add("more", "k"))).contains("at most 200 clients");
    runner.done(ClientCommands.revoke("c7"));
    assertThat(runner.refused(() -> add("more", "k", "new-host"))).contains("32 different hosts");
    runner.done(add("more", "k"));
    assertThat(refusal("c7", "k", 0)).contains("is not known");
  }

  @ParameterizedTest
  @CsvSource({
    "'', 1, h, invalid Name",
    "'a,OU=swarm-manager', 1, h, invalid Name",
    "a, 0, h, invalid Lifetime",
    "a, 3651, h, invalid Lifetime",
    "a, 1, Swarm-Worker, invalid host",
    "a, 1, lrwjjn9965cz43onfqu11c87g, invalid host"
  })
  void what_cannot_be_is_refused(String name, int days, String host, String why) {
    ClientRequest request =
        new ClientRequest(
            name, "", Optional.of(Duration.ofDays(days)), List.of(host), Optional.empty());
    assertThat(runner.refused(() -> ClientCommands.add(request, "k"))).startsWith(why);
  }
}
