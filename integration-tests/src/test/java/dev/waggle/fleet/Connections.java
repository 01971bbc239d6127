package dev.waggle.fleet;

import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.protocol.Headers;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * One agent's connections to the managers. As in the agent's HTTP client, a request takes an idle
 * one or dials, and closes it if no answer comes in time. Confined to the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the close listener sees every failure
final class Connections {
  /** The pseudo status of a failed connection or a timeout. */
  static final int NO_ANSWER = 0;

  private final EventLoop loop;
  private final SSLContext tls;
  private final InetSocketAddress from;
  private final IntSupplier swarmSize;
  private final List<Connection> all = new ArrayList<>();

  Connections(EventLoop loop, SSLContext tls, String address, IntSupplier swarmSize) {
    this.swarmSize = swarmSize;
    this.loop = loop;
    this.tls = tls;
    this.from = new InetSocketAddress(address, 0);
  }

  /** Builds a POST, or a GET if there is no body. */
  static FullHttpRequest request(LeaderRoute route, String target, Optional<byte[]> body) {
    FullHttpRequest request =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            body.isPresent() ? HttpMethod.POST : HttpMethod.GET,
            target,
            Unpooled.wrappedBuffer(body.orElse(new byte[0])));
    request.headers().set("Host", route.manager().addr());
    body.ifPresent(bytes ->
        request
            .headers()
            .set("Content-Type", "application/json")
            .set("Content-Length", bytes.length));
    if (route.relay()) {
      request.headers().set(Headers.RELAY, "leader");
    }
    return request;
  }

  /**
   * Sends a request and returns an action that cancels it.
   *
   * @param limit the timeout; zero for none
   * @param done called once, with the status
   */
  Runnable send(FullHttpRequest request, Duration limit, Consumer<ByteBuf> body, IntConsumer done) {
    String manager = request.headers().get("Host");

    Connection connection =
        all.stream()
            .filter(one -> one.call == null && one.manager.equals(manager))
            .findFirst()
            .orElseGet(() -> new Connection(manager));
    Call call = new Call(body, done);
    Runnable giveUp =
        () -> {
          if (connection.call == call) {
            connection.close();
          }
        };
    if (!limit.isZero()) {
      call.timer = loop.schedule(giveUp, limit.toMillis(), TimeUnit.MILLISECONDS);
    }
    connection.send(request, call);
    return giveUp;
  }

  /**
   * Opens an upgraded, send-only connection and returns an action that closes it.
   *
   * @param upgraded receives the connection's writer
   */
  Runnable upgrade(
      LeaderRoute route, String target, Consumer<Consumer<byte[]>> upgraded, Runnable closed) {
    FullHttpRequest request = request(route, target, Optional.empty());
    request.headers().set("Connection", "Upgrade").set("Upgrade", "tcp");
    Connection connection = new Connection(route.manager().addr());
    Call call =
        new Call(
            _ -> {},
            _ -> {
              connection.close();
              closed.run();
            });
    call.upgraded = upgraded;
    connection.send(request, call);
    return connection::close;
  }

  private int connectMillis() {
    Duration leeway = SessionStepper.leeway(swarmSize.getAsInt());
    return Math.toIntExact(SessionStepper.connectTimeout(leeway).toMillis());
  }

  private static final class Call {
    private final Consumer<ByteBuf> body;
    private final IntConsumer done;
    private @Nullable Future<?> timer;
    private Consumer<Consumer<byte[]>> upgraded = _ -> {};
    private int status;

    Call(Consumer<ByteBuf> body, IntConsumer done) {
      this.body = body;
      this.done = done;
    }
  }

  private final class Connection extends SimpleChannelInboundHandler<HttpObject> {
    private final String manager;
    private @Nullable Channel channel;
    private @Nullable Call call;

    Connection(String manager) {
      this.manager = manager;
      all.add(this);
    }

    void send(FullHttpRequest request, Call next) {
      call = next;
      if (channel != null) {
        channel.writeAndFlush(request);
        return;
      }
      URI address = URI.create("//" + manager);
      var connected =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis())
              .handler(pipeline(address))
              .connect(new InetSocketAddress(address.getHost(), address.getPort()), from);
      Channel dialed = connected.channel();
      channel = dialed;
      dialed.closeFuture().addListener(_ -> loop.execute(this::close));
      connected.addListener(_ -> dialed.writeAndFlush(request));
    }

    private ChannelInitializer<Channel> pipeline(URI address) {
      return new ChannelInitializer<>() {
        @Override
        protected void initChannel(Channel fresh) {
          SSLEngine engine = tls.createSSLEngine(address.getHost(), address.getPort());
          engine.setUseClientMode(true);
          engine.setEnabledProtocols(new String[] {"TLSv1.3"});
          SslHandler ssl = new SslHandler(engine);
          ssl.setHandshakeTimeoutMillis(connectMillis());
          fresh
              .pipeline()
              .addLast(ssl, new HttpClientCodec(4_096, 8_192, 64 << 10), Connection.this);
        }
      };
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      Call current = call;
      if (current == null) {
        return;
      }
      if (part instanceof HttpResponse head) {
        current.status = head.status().code();
        if (current.status == 101) {
          ChannelHandlerContext beneath = context.pipeline().context(HttpClientCodec.class);
          current.upgraded.accept(bytes -> beneath.writeAndFlush(Unpooled.wrappedBuffer(bytes)));
        }
      }
      if (part instanceof HttpContent content && current.status != 101) {
        current.body.accept(content.content());
        if (part instanceof LastHttpContent) {
          end(current.status);
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (!(cause instanceof IOException)) {
        System.err.println("a connection to " + manager + " failed: " + cause);
      }
      close();
    }

    void close() {
      all.remove(this);
      if (channel != null) {
        channel.close();
      }
      end(NO_ANSWER);
    }

    private void end(int status) {
      Call ended = call;
      call = null;
      if (ended != null) {
        if (ended.timer != null) {
          ended.timer.cancel(false);
        }
        ended.done.accept(status);
      }
    }
  }
}
