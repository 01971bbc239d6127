package dev.waggle.manager.adapter.security;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The certificates issued to a node, as the state stores them. The newest is first. The last is the
 * one that the node presented when it renewed, which it still uses if the response was lost.
 * Between them are the results of earlier attempts. The node may use one of those, because a
 * timed-out request can run after its retry.
 *
 * @param text PEM, as it is stored
 */
public record IssuedCertificates(String text, List<X509Certificate> all) {

  private static final int MAX_EARLIER_RENEWALS = 2;

  /** The tolerated clock skew between the leaders that signed the certificates. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

  public IssuedCertificates {
    all = List.copyOf(all);
  }

  /** Parses the stored text. Malformed text yields no certificates. */
  public static IssuedCertificates of(String text) {
    try {
      return new IssuedCertificates(text, Pem.certificates(text));
    } catch (GeneralSecurityException _) {
      return new IssuedCertificates(text, List.of());
    }
  }

  /**
   * Returns the stored text with a new certificate added.
   *
   * @param current the certificate that the node renews with, if known. It is always kept, however
   *     many responses the node has missed
   */
  public String add(String newest, Optional<X509Certificate> current) {
    Optional<X509Certificate> base = current.or(this::newest);
    IssuedCertificates next = of(newest);
    boolean isRetry =
        current.filter(one -> hasPreviousKey() && isSameKey(one, all.getLast())).isPresent();
    Stream<X509Certificate> earlier =
        isRetry ? all.subList(0, all.size() - 1).stream() : Stream.empty();
    return newest
        + Stream.concat(earlier.filter(next::lacks).limit(MAX_EARLIER_RENEWALS), base.stream())
            .filter(next::lacks)
            .map(Pem::certificate)
            .collect(Collectors.joining());
  }

  public boolean containsKey(PublicKey key) {
    return all.stream().anyMatch(certificate -> certificate.getPublicKey().equals(key));
  }

  public boolean hasPreviousKey() {
    return all.size() > 1;
  }

  /** Whether {@code presented} is clearly older than all of these, and so has been replaced. */
  public boolean supersedes(X509Certificate presented) {
    Instant cutoff = presented.getNotBefore().toInstant().plus(MAX_CLOCK_SKEW);
    return hasPreviousKey()
        && all.stream().allMatch(one -> one.getNotBefore().toInstant().isAfter(cutoff));
  }

  public Optional<X509Certificate> newest() {
    return all.stream().findFirst();
  }

  /** When the newest certificate expires. */
  public Optional<Instant> expiry() {
    return newest().map(newest -> newest.getNotAfter().toInstant());
  }

  private boolean lacks(X509Certificate other) {
    return !containsKey(other.getPublicKey());
  }

  private static boolean isSameKey(X509Certificate one, X509Certificate other) {
    return one.getPublicKey().equals(other.getPublicKey());
  }
}
