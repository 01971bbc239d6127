package dev.waggle.manager.adapter.gate;

import dev.waggle.dispatch.Headers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Keeps a client to the time in which its certificate counts. Runs on the event loops. */
final class ClientGuard {
  private static final long LOOK_MILLIS = 100;

  private static final Caller UNINFORMED =
      new Caller.Barred(
          503,
          "this manager has no contact to a leader and cannot tell whether the client's certificate"
              + " still counts: ask another manager, or see \"docker info\" on its machine");

  private ClientGuard() {}

  /** The caller, unless it is a client that is not served now. */
  static Caller checked(Caller caller, Clients clients) {
    if (caller instanceof Caller.Client && !clients.isInformed()) {
      return UNINFORMED;
    }
    return barred(caller, clients).orElse(caller);
  }

  /** The same for a request. The leader may know more than a manager that hands one on. */
  static Caller checked(Caller caller, HttpRequest request, Clients clients) {
    return caller.isManager()
        ? barred(caller.onBehalfOf(request.headers().get(Headers.FORWARDED_FOR)), clients)
            .orElse(caller)
        : checked(caller, clients);
  }

  private static Optional<Caller> barred(Caller caller, Clients clients) {
    return caller instanceof Caller.Client client
        ? clients.refusal(client.name(), client.key()).map(why -> new Caller.Barred(403, why))
        : Optional.empty();
  }

  /**
   * Ends the connection, whatever it carries, when the client is served no more. It looks instead
   * of being told, since a date that passes and a leader that is silent tell nobody.
   */
  static void watch(Channel channel, Caller.Client client, Clients clients) {
    Runnable look =
        () -> {
          if (channel.isOpen() && checked(client, clients) instanceof Caller.Barred) {
            // A reset: after a plain end, half the output of an exec would pass for all of it.
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            // Below TLS, whose farewell would wait for a client that does not read.
            channel.pipeline().firstContext().close();
          }
        };
    Future<?> looks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(closed -> looks.cancel(false));
  }
}
