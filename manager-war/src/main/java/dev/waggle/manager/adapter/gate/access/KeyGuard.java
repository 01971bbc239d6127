package dev.waggle.manager.adapter.gate.access;

import dev.waggle.manager.adapter.gate.access.Certificates.Listing;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.protocol.Headers;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.AttributeKey;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The check that the state lists a caller's node and key, for each request: a certificate stays
 * valid for months after its node was removed or its key replaced. Runs on the event loops.
 */
public final class KeyGuard {

  /** The error for an unknown key. The key may be valid if this manager's state is stale. */
  public static final String OTHER_KEY =
      FrozenText.UNLISTED_KEY.text()
          + ": if no manager does, run \"docker swarm leave --force\" on the node and join it again";

  private static final AttributeKey<@Nullable PeerCert> PEER = AttributeKey.valueOf("shown");

  private record PeerCert(X509Certificate certificate, String header) {}

  private KeyGuard() {}

  /** Stores the peer's certificate on the channel. Call it after the handshake. */
  public static void remember(Channel channel, SSLSession session) {
    try {
      X509Certificate leaf = (X509Certificate) session.getPeerCertificates()[0];
      channel
          .attr(PEER)
          .set(new PeerCert(leaf, Base64.getEncoder().encodeToString(leaf.getEncoded())));
    } catch (SSLPeerUnverifiedException | CertificateException _) {
      // An anonymous caller has no key to check.
    }
  }

  /** Returns the caller, or an {@code Unlisted} one if the state lacks its node or key. */
  public static Caller check(Channel channel, Caller caller, Certificates certificates) {
    PeerCert peer = channel.attr(PEER).get();
    if (peer == null || !(caller instanceof Caller.Node node)) {
      return caller;
    }
    Listing listing = certificates.listing(peer.certificate());
    return listing == Listing.LISTED
        ? caller
        : new Caller.Unlisted(node.id(), node.cluster(), listing == Listing.NO_NODE);
  }

  /**
   * Adds the calling node's certificate to the request as a header. In a forwarded request, checks
   * the certificate in that header instead: the leader's state may be newer.
   */
  public static Caller stampOrCheck(
      Channel channel, Caller caller, HttpRequest request, Certificates certificates) {
    if (caller.isManager() && request.headers().contains(Headers.FORWARDED_FOR)) {
      return Optional.ofNullable(request.headers().get(Headers.CERTIFICATE))
              .flatMap(KeyGuard::parse)
              .filter(origin -> certificates.listing(origin) == Listing.OTHER_KEY)
              .isPresent()
          ? new Caller.Denied(503, OTHER_KEY)
          : caller;
    }
    request.headers().remove(Headers.CERTIFICATE);
    PeerCert peer = channel.attr(PEER).get();
    if (peer != null && !caller.nodeId().isEmpty()) {
      request.headers().set(Headers.CERTIFICATE, peer.header());
    }
    return caller;
  }

  private static Optional<X509Certificate> parse(String header) {
    try {
      return Optional.of(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(
                      new ByteArrayInputStream(Base64.getDecoder().decode(header))));
    } catch (CertificateException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Calls back when the node is removed, so that its connection does not use up the limit. */
  public static void watch(
      Channel channel, Caller caller, Certificates certificates, Runnable onRemoved) {
    Runnable recheck =
        () -> {
          if (check(channel, caller, certificates) instanceof Caller.Unlisted unlisted
              && unlisted.absent()) {
            onRemoved.run();
          }
        };
    Runnable checkOnLoop =
        () -> {
          try {
            channel.eventLoop().execute(recheck);
          } catch (RejectedExecutionException _) {
            // The gate has stopped, and has closed the connection.
          }
        };
    Runnable unsubscribe = certificates.onRemoval(checkOnLoop);
    channel.closeFuture().addListener(_ -> unsubscribe.run());
    checkOnLoop.run(); // the node may have been removed a moment ago
  }
}
