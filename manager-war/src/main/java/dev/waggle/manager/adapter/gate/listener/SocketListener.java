package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.proxy.GateContext;
import dev.waggle.node.SocketReserve;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Listens on a unix socket. Access to the file grants the whole API, so by default only its owner
 * has it. The socket for containers copies the permissions of the engine's socket.
 */
public final class SocketListener {
  private static final Logger LOG = System.getLogger(SocketListener.class.getName());

  /** The longest socket path, in bytes. The kernel's limit is 107. */
  private static final int PATH_BYTES = 100;

  private final Path socket;
  private final ServerBootstrap bootstrap;
  private final FrontendInitializer front;
  private final ChannelGroup connections =
      new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final Optional<Path> permissionsFrom;
  private Optional<Channel> serverChannel = Optional.empty();
  private Optional<Object> fileKey = Optional.empty();
  private boolean closed;

  /**
   * @param permissionsFrom a socket whose group and mode this one copies, so nobody gains new
   *     rights
   */
  public SocketListener(
      Path socket,
      Optional<Path> permissionsFrom,
      GateContext context,
      EventLoopGroup acceptor,
      EventLoopGroup io) {
    this.permissionsFrom = permissionsFrom;
    this.socket = socket.toAbsolutePath();
    int bytes = this.socket.toString().getBytes(StandardCharsets.UTF_8).length;
    if (bytes > PATH_BYTES) {
      throw new GateException(
          "the path of the socket is "
              + bytes
              + " bytes long, at most "
              + PATH_BYTES
              + " are possible: choose a shorter data directory than "
              + this.socket.getParent());
    }
    this.front = FrontendInitializer.local(context);
    this.bootstrap =
        new ServerBootstrap()
            .group(acceptor, io)
            .channel(EpollServerDomainSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, 1024)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, GateLimits.readSizes())
            .childHandler(
                new ChannelInitializer<EpollDomainSocketChannel>() {
                  @Override
                  protected void initChannel(EpollDomainSocketChannel channel) throws IOException {
                    connections.add(channel);
                    front.serveLocal(channel);
                  }
                });
  }

  /** Binds under a hidden name, sets the mode, then moves into place. */
  public void open() {
    open(Optional.empty());
  }

  /** Like {@link #open()}, and also grants the group access. */
  public synchronized void open(Optional<GroupPrincipal> group) {
    if (closed) {
      return;
    }
    Path bound = socket.resolveSibling(".gate");
    try {
      Files.deleteIfExists(bound);
      bindPrivately(bound);
      Files.setPosixFilePermissions(bound, PosixFilePermissions.fromString("rw-------"));
      permissionsFrom.ifPresent(source -> copyPermissions(bound, source));
      if (group.isPresent()) {
        Files.setAttribute(bound, "posix:group", group.get());
        Files.setPosixFilePermissions(bound, PosixFilePermissions.fromString("rw-rw----"));
      }
      fileKey = Optional.of(key(bound));
      Files.move(bound, socket, StandardCopyOption.ATOMIC_MOVE);

    } catch (IOException e) {
      serverChannel.ifPresent(Channel::close);
      throw new GateException("cannot open the socket " + socket + ": " + e.getMessage(), e);
    }
  }

  /**
   * Sets mode 0600 before the bind, because Linux creates the file with the socket's mode. Binding
   * in a private directory would also keep others out, but fails on a full disk.
   */
  private void bindPrivately(Path path) throws IOException {
    EpollServerDomainSocketChannel channel =
        (EpollServerDomainSocketChannel) await(bootstrap.register());
    serverChannel = Optional.of(channel);
    Files.setPosixFilePermissions(
        Path.of("/proc/self/fd/" + channel.fd().intValue()),
        PosixFilePermissions.fromString("rw-------"));
    SocketReserve.bind(() -> await(channel.bind(new DomainSocketAddress(path.toFile()))));
  }

  private static Channel await(ChannelFuture step) throws IOException {
    if (!step.awaitUninterruptibly().isSuccess()) {
      throw new IOException(step.cause().getMessage(), step.cause());
    }
    return step.channel();
  }

  /** Copies the engine socket's permissions again: the engine may start after the node. */
  public void refreshPermissions() {
    permissionsFrom.ifPresent(source -> copyPermissions(socket, source));
  }

  /** Copies group and mode. If the node may not change the group, only the owner has access. */
  private static void copyPermissions(Path bound, Path source) {
    try {
      Object group = Files.getAttribute(source, "unix:gid");
      Set<PosixFilePermission> mode = PosixFilePermissions.fromString("rw-rw-rw-");
      mode.retainAll(Files.getPosixFilePermissions(source));
      mode.addAll(PosixFilePermissions.fromString("rw-------"));
      boolean sameMode = Files.getPosixFilePermissions(bound).equals(mode);
      if (!(sameMode && group.equals(Files.getAttribute(bound, "unix:gid")))) {
        Files.setAttribute(bound, "unix:gid", group);
        Files.setPosixFilePermissions(bound, mode);
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "the group of " + source + " may not use " + bound, e);
    }
  }

  private static Object key(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .fileKey();
  }

  /**
   * Removes the socket file first, so that new clients fail at once, then closes the connections.
   * The socket for containers keeps its file, or containers that mount it could not start.
   */
  public synchronized void close() {
    closed = true;
    try {
      boolean ownsFile = fileKey.isPresent() && permissionsFrom.isEmpty();
      if (ownsFile && Files.exists(socket) && key(socket).equals(fileKey.get())) {
        Files.delete(socket);
      }
    } catch (IOException e) {
      throw new GateException("cannot remove the socket " + socket + ": " + e.getMessage(), e);
    } finally {
      serverChannel.ifPresent(channel -> channel.close().awaitUninterruptibly());
      connections.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
  }
}
