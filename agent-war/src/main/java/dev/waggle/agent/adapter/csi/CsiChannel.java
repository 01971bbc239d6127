package dev.waggle.agent.adapter.csi;

import com.google.protobuf.ByteString;
import dev.waggle.node.ClassLoaderLeaks;
import dev.waggle.node.Threads;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * A gRPC connection to a CSI plugin for one volume operation, with one deadline. Operations are
 * rare, so nothing is kept between them, not even a thread.
 */
final class CsiChannel implements CsiCalls.Transport, AutoCloseable {
  static {
    ClassLoaderLeaks.loadNettyWithoutJfr();
  }

  private static final int MAX_BYTES = 64 << 10;
  private static final MethodDescriptor.Marshaller<ByteString> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString bytes) {
          return bytes.newInput();
        }

        @Override
        public ByteString parse(InputStream in) {
          try {
            return ByteString.readFrom(in);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, (ThreadFactory) work -> Threads.daemon("waggle-csi", work), NioIoHandler.newFactory());
  private final ManagedChannel channel;
  private final CallOptions options;

  CsiChannel(Path socket, long deadlineNanos) {
    options =
        CallOptions.DEFAULT.withDeadlineAfter(
            deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
            .eventLoopGroup(loop)
            .withOption(ChannelOption.SO_KEEPALIVE, null) // unix sockets have no keepalive
            .withOption(ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(false))
            .overrideAuthority("localhost")
            .usePlaintext()
            .disableRetry()
            .directExecutor()
            .maxInboundMessageSize(MAX_BYTES)
            .build();
  }

  @Override
  public Proto call(String method, Proto request) {

    try {
      return Proto.parse(
          ClientCalls.blockingUnaryCall(
              channel, unary("csi.v1." + method), options, request.fields().toByteString()));
    } catch (StatusRuntimeException e) {
      throw new CsiFailure(
          method.substring(method.indexOf('/') + 1) + ": " + errorText(e.getStatus()));
    }
  }

  static MethodDescriptor<ByteString, ByteString> unary(String name) {
    return MethodDescriptor.newBuilder(BYTES, BYTES)
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(name)
        .build();
  }

  /** Uses a fixed text for timeouts: gRPC's varies, and each new error costs a Raft write. */
  private static String errorText(Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "the plugin did not answer in time";
    }
    return status.getCause() instanceof IOException cause
        ? "cannot reach the plugin: " + cause.getMessage()
        : status.getCode()
            + ": "
            + Objects.requireNonNullElse(status.getDescription(), "no reason given");
  }

  @Override
  public void close() {
    try {
      channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    loop.shutdownGracefully(100, 5_000, TimeUnit.MILLISECONDS);
  }
}
