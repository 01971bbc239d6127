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
 * A node's connection takes no further request once the root of its certificate was rotated away.
 * What is under way goes on; the node itself has dialed anew since it got its next certificate.
 */
public final class RootGuard {
  private static final AttributeKey<@Nullable BooleanSupplier> TRUSTED =
      AttributeKey.valueOf("trusted");

  private RootGuard() {}

  /** After the handshake. */
  public static void watch(Channel channel, SSLSession session, Certificates certificates) {
    try {
      channel
          .attr(TRUSTED)
          .set(
              certificates.stillTrusted(
                  Stream.of(session.getPeerCertificates())
                      .map(X509Certificate.class::cast)
                      .toList()));
    } catch (SSLPeerUnverifiedException e) {
      // A stranger has nothing to lose.
    }
  }

  public static boolean bars(Channel channel, Caller caller) {
    BooleanSupplier trusted = caller.nodeId().isEmpty() ? null : channel.attr(TRUSTED).get();
    return trusted != null && !trusted.getAsBoolean();
  }
}
