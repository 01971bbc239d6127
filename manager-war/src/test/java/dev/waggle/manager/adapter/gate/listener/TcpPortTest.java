package dev.waggle.manager.adapter.gate.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TcpPortTest {
  @Test
  void the_kernel_soon_probes_every_idle_connection() throws Exception {
    CompletableFuture<Channel> accepted = new CompletableFuture<>();
    TcpPort port =
        new TcpPort(new UnauthenticatedLimit(10, 10), (channel, _) -> accepted.complete(channel));
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try (Socket client = new Socket()) {
      port.bind(new InetSocketAddress("127.0.0.1", 0), "--listen", loops, loops);
      port.startAccepting();
      client.connect(port.address());

      ChannelConfig socket = accepted.get(1, TimeUnit.MINUTES).config();
      assertThat(socket.getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
      assertThat(socket.getOption(EpollChannelOption.TCP_KEEPIDLE)).isEqualTo(30);
      assertThat(socket.getOption(EpollChannelOption.TCP_KEEPINTVL)).isEqualTo(5);
    } finally {
      port.close();
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}
