package dev.waggle.manager.adapter.gate.access;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.security.cert.X509Certificate;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new requests on a node's connection once its certificate's root CA is rotated out.
 * Running requests continue. The node has reconnected with its new certificate by then.
 */
public final class RootGuard {
  private static final AttributeKey<@Nullable BooleanSupplier> TRUSTED =
      AttributeKey.valueOf("trusted");

  private RootGuard() {}

  /** Stores the trust check for the peer's chain on the channel. Call it after the handshake. */
  public static void watch(Channel channel, SSLSession session, Certificates certificates) {
    try {
      channel
          .attr(TRUSTED)
          .set(
              certificates.stillTrusted(
                  Stream.of(session.getPeerCertificates())
                      .map(X509Certificate.class::cast)
                      .toList()));
    } catch (SSLPeerUnverifiedException _) {
      // An anonymous caller has no chain to check.
    }
  }

  public static boolean isUntrusted(Channel channel, Caller caller) {
    BooleanSupplier trusted = caller.nodeId().isEmpty() ? null : channel.attr(TRUSTED).get();
    return trusted != null && !trusted.getAsBoolean();
  }
}
