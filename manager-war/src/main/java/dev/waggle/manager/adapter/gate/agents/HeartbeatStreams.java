package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.access.ClientGuard;
import dev.waggle.manager.adapter.gate.access.ConnectionLimit;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.HeartbeatCodec;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.SessionId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LineBasedFrameDecoder;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The connections on which agents send heartbeats as lines without a response, one for each node. A
 * line costs a fraction of an HTTP request. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class HeartbeatStreams implements Handler {
  private final HeartbeatReceiver heartbeats;
  private final Map<NodeId, Reader> readers = new ConcurrentHashMap<>();

  public HeartbeatStreams(HeartbeatReceiver heartbeats) {
    this.heartbeats = heartbeats;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    NodeId node = HeartbeatHandler.callingNode(request).orElse(null);
    if (node == null || !request.origin().equals(request.caller())) {
      throw new Refusal(
          403,
          "a heartbeat stream needs a node's own connection to the leader: POST each heartbeat instead");
    }
    SessionId session = new SessionId(request.name());
    return NextHop.takenOver(client -> new Reader(node, session, client)::start);
  }

  /** Reads the heartbeats of one node. Confined to its event loop. */
  private final class Reader extends LineBasedFrameDecoder {
    private final HeartbeatCodec codec = new HeartbeatCodec();
    private final NodeId node;
    private final SessionId session;
    private final ClientConnection agent;
    private final Channel channel;

    Reader(NodeId node, SessionId session, ClientConnection agent) {
      super(Integer.MAX_VALUE); // the decoder's limit would only skip a long line
      this.node = node;
      this.session = session;
      this.agent = agent;
      this.channel = agent.channel();
    }

    void start() {
      Reader previous = readers.put(node, this);
      channel.closeFuture().addListener(_ -> readers.remove(node, this));
      if (previous != null) {
        previous.channel.eventLoop().execute(previous::reset);
      }
      ConnectionLimit.release(channel);
      agent.upgrade(this);
      channel.config().setAutoRead(true);
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf bytes)
        throws Exception {
      if (super.decode(context, bytes) instanceof ByteBuf frame) {
        byte[] line = ByteBufUtil.getBytes(frame);
        frame.release();
        // Skip queued pings (empty lines): they add nothing to the line before them.
        while (bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == '\n') {
          bytes.skipBytes(1);
        }
        if (line.length > Heartbeat.MAX_BYTES || !deliver(line)) {
          reset();
        }
      } else if (bytes.readableBytes() > Heartbeat.MAX_BYTES) {
        reset();
      }
      return null;
    }

    private boolean deliver(byte[] line) {
      if (!channel.isOpen() || !agent.isStillNode()) {
        return false;
      }
      HeartbeatCodec.Read read = codec.read(line);
      return heartbeats.receiveOneWay(node, session, read.heartbeat(), read.changed());
    }

    /** Resets the stream. The agent falls back to a request, whose response names the error. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      reset();
    }

    /** Sends a TCP reset. After a normal close the agent's next write would vanish unnoticed. */
    private void reset() {
      if (channel.isOpen()) {
        ClientGuard.reset(channel);
      }
    }
  }
}
