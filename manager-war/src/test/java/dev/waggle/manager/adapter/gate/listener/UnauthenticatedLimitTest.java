package dev.waggle.manager.adapter.gate.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UnauthenticatedLimitTest {
  private static final long LATER = TimeUnit.SECONDS.toNanos(6);

  private final UnauthenticatedLimit limit = new UnauthenticatedLimit(3, 2);
  private final Channel first = new EmbeddedChannel();
  private final Channel second = new EmbeddedChannel();
  private final Channel third = new EmbeddedChannel();
  private final Channel next = new EmbeddedChannel();

  @Test
  void an_address_has_so_many_places_and_all_have_so_many() {
    assertThat(limit.enter(first, "a", 0)).isTrue();
    assertThat(limit.enter(second, "a", 0)).isTrue();
    assertThat(limit.enter(next, "a", 0)).isFalse();
    assertThat(limit.enter(third, "b", 0)).isTrue();
    assertThat(limit.enter(next, "b", 0)).isFalse();

    limit.leave(first);
    assertThat(limit.enter(next, "b", 0)).isTrue();
    assertThat(second.isOpen() && third.isOpen()).isTrue();
  }

  @Test
  void who_has_stood_for_long_gives_way_to_one_of_its_address() {
    limit.enter(first, "b", 0);
    limit.enter(second, "a", 0);
    limit.enter(third, "a", LATER);

    assertThat(limit.enter(next, "a", LATER)).isTrue();
    assertThat(first.isOpen()).isTrue();
    assertThat(second.isOpen()).isFalse();
    assertThat(third.isOpen()).isTrue();
  }

  @Test
  void who_has_stood_longest_of_all_gives_way_when_all_places_are_taken() {
    limit.enter(first, "a", 0);
    limit.enter(second, "b", 0);
    limit.enter(third, "c", 0);

    assertThat(limit.enter(next, "d", LATER)).isTrue();
    assertThat(first.isOpen()).isFalse();
    assertThat(limit.enter(first, "e", LATER)).isTrue();
    assertThat(second.isOpen()).isFalse();
  }

  @Test
  void who_renews_its_places_all_the_time_keeps_no_other_address_out() {
    UnauthenticatedLimit full = new UnauthenticatedLimit(6, 3);
    Channel member = new EmbeddedChannel();
    full.enter(member, "member", 0);
    fill(full, "a", 3, LATER);
    fill(full, "b", 2, LATER);

    assertThat(full.enter(next, "other", LATER)).isTrue();
    assertThat(full.enter(new EmbeddedChannel(), "b", LATER))
        .as("nor does it get one of a slow handshake")
        .isFalse();
    assertThat(member.isOpen() && next.isOpen()).isTrue();
  }

  @Test
  void as_many_as_there_are_places_do_not_end_each_others_handshakes() {
    limit.enter(first, "a", 0);
    limit.enter(second, "b", 0);
    limit.enter(third, "c", 0);

    assertThat(limit.enter(next, "d", 0)).isFalse();
    assertThat(first.isOpen() && second.isOpen() && third.isOpen()).isTrue();
  }

  private static void fill(UnauthenticatedLimit limit, String address, int places, long now) {
    for (int i = 0; i < places; i++) {
      limit.enter(new EmbeddedChannel(), address, now);
    }
  }

  @Test
  void a_manager_gets_through_a_crowd_and_is_not_evicted_by_it() {
    UnauthenticatedLimit port = new UnauthenticatedLimit(20, 2);
    port.addManagerAddress("manager");
    for (int agent = 0; agent < 20; agent++) {
      port.enter(new EmbeddedChannel(), "agent" + agent, 0);
    }

    assertThat(port.enter(first, "manager", 0)).isTrue();
    assertThat(port.enter(second, "manager", 0)).isTrue();
    assertThat(port.enter(third, "manager", 0)).isFalse();
    assertThat(port.enter(next, "late", 0)).isFalse();
    assertThat(first.isOpen()).isTrue();
    assertThat(port.isInBurst("agent0")).isTrue();
    assertThat(port.isInBurst("manager")).isFalse();
  }

  @Test
  void a_client_gets_no_more_places_by_changing_its_ipv6_address() {
    UnauthenticatedLimit port = new UnauthenticatedLimit(20, 2);
    port.addManagerAddress("fd00::9");
    port.enter(first, "fd00::1", 0);
    port.enter(second, "fd00::2", 0);

    assertThat(port.enter(third, "fd00::3", 0)).isFalse();
    assertThat(port.enter(third, "fd00:0:0:1::3", 0)).isTrue();
    assertThat(port.enter(next, "fd00::9", 0)).isTrue();
  }
}
