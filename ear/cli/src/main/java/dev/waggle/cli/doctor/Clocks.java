package dev.waggle.cli.doctor;

import static dev.waggle.cli.doctor.Finding.fail;
import static dev.waggle.cli.doctor.Finding.ok;
import static dev.waggle.cli.doctor.Finding.unknown;
import static dev.waggle.cli.doctor.Finding.warn;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.node.NodeDirectory;
import dev.waggle.node.http.HttpHead;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.Paths;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Checks this machine's clock against the managers' clocks and the node's certificate. */
final class Clocks {
  private static final String CLOCK = "clock";
  private static final String SYNCHRONIZE = "timedatectl set-ntp true";
  private static final int LIMIT_MILLIS = 5_000;

  /** A slow response cannot explain a difference of this size. */
  private static final Duration WARN_SKEW = Duration.ofSeconds(30);

  /** Certificates are backdated by this much, so a smaller difference is only a warning. */
  private static final Duration FAIL_SKEW = Duration.ofHours(24);

  private static final Set<String> DAEMONS = Set.of("systemd-timesyn", "chronyd", "ntpd", "ptp4l");

  private Clocks() {}

  static Finding compareWith(Endpoint manager) {
    try {
      return evaluate(manager, Duration.between(timeOf(manager), Instant.now()));
    } catch (IOException | GeneralSecurityException | DateTimeParseException e) {
      return unknown(CLOCK, "no manager tells its time at " + manager + ": " + e.getMessage());
    }
  }

  static Finding evaluate(Endpoint manager, Duration ahead) {
    if (ahead.abs().compareTo(WARN_SKEW) < 0) {
      return ok(CLOCK, "agrees with " + manager);
    }
    String text =
        "%d s %s %s"
            .formatted(
                ahead.abs().toSeconds(), ahead.isNegative() ? "behind" : "ahead of", manager);
    String remedy = SYNCHRONIZE + "   # on both machines";
    return ahead.abs().compareTo(FAIL_SKEW) < 0
        ? warn(CLOCK, text, remedy)
        : fail(CLOCK, text + ", so new certificates are refused", remedy);
  }

  /** Checks that a time service runs. Used when there is no manager to compare with. */
  static Finding checkTimeService(Machine machine) {
    return machine
            .processes()
            .map(process -> machine.read(process + "/comm"))
            .anyMatch(DAEMONS::contains)
        ? ok(CLOCK, "a time service runs")
        : unknown(CLOCK, "no time service runs, and no other manager is known", SYNCHRONIZE);
  }

  /** Checks the certificate's validity period. Empty outside a swarm, or under autolock. */
  static Optional<Finding> certificate(Path data) {
    try {
      Optional<NodeCredentials> credentials = new NodeDirectory(data).credentials();
      if (credentials.isEmpty()) {
        return Optional.empty();
      }
      X509Certificate cert =
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(
                      new ByteArrayInputStream(
                          credentials.get().certificate().getBytes(ISO_8859_1)));
      return Optional.of(
          evaluate(cert.getNotBefore().toInstant(), cert.getNotAfter().toInstant(), Instant.now()));
    } catch (UncheckedIOException | GeneralSecurityException e) {
      return Optional.of(unknown(CLOCK, "cannot read the node's certificate: " + e.getMessage()));
    }
  }

  static Finding evaluate(Instant from, Instant until, Instant now) {
    if (now.isBefore(from)) {
      return fail(CLOCK, "the node's certificate is not valid before " + from, SYNCHRONIZE);
    }
    return now.isAfter(until)
        ? fail(
            CLOCK,
            "the node's certificate expired at "
                + until
                + ". If the clock is right, the running node renews it at a manager",
            "date -u")
        : ok(CLOCK, "the node's certificate is valid until " + until);
  }

  /** Reads the manager's time from the Date header of an unauthenticated request. */
  private static Instant timeOf(Endpoint manager) throws IOException, GeneralSecurityException {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {new AnyServer()}, null);
    try (Socket socket = tls.getSocketFactory().createSocket()) {
      socket.setSoTimeout(LIMIT_MILLIS);
      socket.connect(manager.address(), LIMIT_MILLIS);
      HttpHead request = HttpHead.request("GET", Paths.ROOT, "x").with("Connection: close");
      socket.getOutputStream().write(request.bytes());
      String date =
          HttpHead.ofResponse(socket.getInputStream())
              .header("Date")
              .orElseThrow(() -> new IOException("its answer has no date"));
      return DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
    }
  }

  /**
   * Trusts any server, because a wrong clock would make verification fail. Nothing secret is sent,
   * and the date is only printed.
   */
  private static final class AnyServer implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {
      throw new UnsupportedOperationException("this is a client");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
