package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class UnidentifiedPeersTest {
  private static final InetAddress MANAGER = address(200);

  private final UnidentifiedPeers peers = new UnidentifiedPeers(MANAGER::equals);

  /** An unconnected socket that reports the given remote address. */
  private static final class From extends Socket {
    private final InetAddress address;

    From(InetAddress address) {
      this.address = address;
    }

    @Override
    public InetAddress getInetAddress() {
      return address;
    }
  }

  private static InetAddress address(int last) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private Socket enters(InetAddress address) {
    Socket socket = new From(address);
    peers.add(socket);
    return socket;
  }

  @Test
  void at_the_limit_the_oldest_connection_of_the_address_with_the_most_is_closed() {
    Socket alone = enters(address(1));
    Socket first = enters(address(2));
    for (int i = 2; i < UnidentifiedPeers.MAX_PEERS; i++) {
      enters(address(2));
    }
    assertThat(first.isClosed()).isFalse();
    Socket last = enters(address(3));
    assertThat(first.isClosed()).isTrue();
    assertThat(alone.isClosed()).isFalse();
    assertThat(last.isClosed()).isFalse();
  }

  @Test
  void a_manager_stays_however_many_come_from_elsewhere() {
    Socket manager = enters(MANAGER);
    Socket first = enters(address(1));
    for (int i = 2; i < 3 * UnidentifiedPeers.MAX_PEERS; i++) {
      enters(address(i));
    }
    assertThat(first.isClosed()).isTrue();
    assertThat(manager.isClosed()).isFalse();
  }
}
