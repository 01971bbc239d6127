package dev.waggle.agent.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirewallLinesTest {
  private static final String OURS = " -m comment --comment waggle -j ACCEPT";
  private static final String REPLIES = " -o wb-+ -m conntrack --ctstate RELATED,ESTABLISHED";
  private static final String INTO = REPLIES + OURS;
  private static final String PASSES = REPLIES + " -m comment --comment waggle -j RETURN";
  private static final List<String> INPUT =
      keep().stream().filter(line -> line.startsWith("-A INPUT")).toList();

  private static List<String> keep(String... found) {
    return new FirewallLines(List.of(found)).commands(List.of("docker0"));
  }

  @Test
  void the_rules_of_the_released_version_leave_docker_user_and_none_comes_there() {
    assertThat(keep("-N DOCKER-USER", "-A FORWARD -j DOCKER-USER", "-A DOCKER-USER" + INTO))
        .filteredOn(command -> command.contains("DOCKER-USER"))
        .containsExactly("-D DOCKER-USER" + INTO);
  }

  @Test
  void they_return_to_the_head_of_the_engines_chain_after_a_new_network() {
    String chain = "DOCKER-ISOLATION-STAGE-2";

    assertThat(keep("-N " + chain, "-A " + chain + " -o br-new -j DROP", "-A " + chain + PASSES))
        .containsSequence("-D " + chain + PASSES, "-I " + chain + " 1" + PASSES);
  }

  @Test
  void an_engine_without_chains_of_isolation_gets_them_in_docker_forward() {
    assertThat(
            keep("-N DOCKER-FORWARD", "-A FORWARD -j DOCKER-USER", "-A FORWARD -j DOCKER-FORWARD"))
        .contains("-A DOCKER-FORWARD" + PASSES, "-A FORWARD" + INTO);
  }

  @Test
  void where_a_flush_has_left_only_the_engines_empty_chains_tasks_get_out_all_the_same() {
    assertThat(keep("-N DOCKER-USER", "-N DOCKER-FORWARD")).contains("-A FORWARD -i wb-+" + OURS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-A FORWARD -j DROP", "-A DOCKER-USER -j RETURN"})
  void nothing_moves_them_ahead_of_the_jump_to_docker_user(String operators) {
    assertThat(keep(operators, "-A FORWARD -j DOCKER-USER", "-A FORWARD -j DOCKER-FORWARD"))
        .contains("-A FORWARD" + INTO)
        .noneMatch(command -> command.startsWith("-I FORWARD"));
  }

  @Test
  void published_ports_take_their_own_jump_first_unless_that_skips_a_rule_of_the_operator() {
    String closing = "-A DOCKER-USER -j DROP";
    String user = "-A FORWARD -j DOCKER-USER";
    String engine = "-A FORWARD -j DOCKER-FORWARD";
    String ports = " -o wb-+ -m conntrack --ctstate DNAT -m comment --comment waggle -j ";

    assertThat(keep(closing, user, engine))
        .filteredOn(command -> command.startsWith("-I FORWARD"))
        .containsExactly("-I FORWARD 1" + ports + "DOCKER-USER", "-I FORWARD 2" + ports + "ACCEPT");
    assertThat(keep(closing, user, "-A FORWARD -i eth0 -j DROP", engine))
        .noneMatch(command -> command.startsWith("-I FORWARD"));
  }

  @Test
  void published_ports_pass_right_behind_the_engines_jumps_and_tasks_only_last() {
    assertThat(
            keep(
                "-N DOCKER-FORWARD",
                "-A FORWARD -j DOCKER-USER",
                "-A FORWARD -j DOCKER-FORWARD",
                "-A FORWARD -i eth0 -j DROP",
                "-A FORWARD -j DOCKER-USER"))
        .containsSubsequence(
            "-I FORWARD 3" + INTO,
            "-A FORWARD -i wb-+ -o docker0 -m comment --comment waggle -j DROP",
            "-A FORWARD -i wb-+" + OURS);
  }

  @Test
  void their_jump_for_all_packets_lasts_only_while_the_engines_is_missing() {
    String jump = " FORWARD -o wb-+ -m comment --comment waggle -j DOCKER-USER";
    String closing = "-A DOCKER-USER -i eth0 -j DROP";

    assertThat(keep(closing)).containsSubsequence("-A" + jump, "-A FORWARD" + INTO);
    assertThat(keep(closing, "-A FORWARD -j DOCKER-USER", "-A" + jump))
        .contains("-D" + jump)
        .doesNotContain("-A" + jump);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-j REJECT --reject-with icmp-host-prohibited",
        "-m comment --comment \"drop \\\"all\\\"\" -j DROP",
        "-m comment --comment rest -j LOGDROP",
        "-g LOGDROP",
        "-j NESTED",
        "-j ufw-reject-forward"
      })
  void they_stand_before_a_rule_that_refuses_everything(String rule) {
    assertThat(keepWith(rule)).contains("-I FORWARD 2" + INTO);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-i eth0 -j LOGDROP",
        "-m comment --comment \"a\" -m mark --mark 0x1 -m comment --comment \"b\" -j DROP",
        "-j LOG --log-prefix \"x -j DROP\"",
        "-j SOME",
        "-j RETURNS",
        "-j ufw-track-forward"
      })
  void they_stand_behind_any_other(String rule) {
    assertThat(keepWith(rule)).contains("-A FORWARD" + INTO);
  }

  private static List<String> keepWith(String lastOfForward) {
    return keep(
        "-A FORWARD -s 192.0.2.9/32 -j DROP",
        "-A FORWARD " + lastOfForward,
        "-A LOGDROP -j LOG --log-prefix \"dropped \"",
        "-A LOGDROP -j DROP",
        "-A NESTED -j LOGDROP",
        "-A RETURNS -j RETURN",
        "-A RETURNS -j DROP",
        "-A SOME -s 192.0.2.8/32 -j DROP",
        "-A ufw-reject-forward -j REJECT --reject-with icmp-port-unreachable");
  }

  @Test
  void the_input_rules_of_the_released_version_are_replaced_where_they_stand() {
    assertThat(
            keep(
                "-A INPUT -s 10.200.1.11/32 -j DROP",
                "-A INPUT -i wt-+ -m conntrack --ctstate UNTRACKED" + OURS,
                "-A INPUT -i wb-+ -m conntrack --ctstate DNAT" + OURS,
                "-A INPUT -j DROP"))
        .containsSequence(
            INPUT.get(0).replace("-A INPUT", "-I INPUT 2"),
            INPUT.get(1).replace("-A INPUT", "-I INPUT 3"));
  }

  @Test
  void new_input_rules_come_first() {
    assertThat(keep("-A INPUT -j DROP")).anyMatch(command -> command.startsWith("-I INPUT 1 "));
  }

  @Test
  void a_rule_that_the_operator_has_inserted_into_input_stays_ahead() {
    assertThat(
            keep(
                Stream.concat(Stream.of("-A INPUT -s 10.200.1.11/32 -j DROP"), INPUT.stream())
                    .toArray(String[]::new)))
        .noneMatch(command -> command.contains("INPUT"));
  }
}
