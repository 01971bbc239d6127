package dev.waggle.manager.adapter.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Predicate;

/** Recognizes by its key a node that retries a request after a lost response. */
public final class SameKey {
  private SameKey() {}

  /** Matches certificates issued for the request's key. A malformed request matches none. */
  public static Predicate<X509Certificate> as(String requestPem) {
    try {
      byte[] requested = Pem.request(requestPem).getSubjectPublicKeyInfo().getEncoded();
      return issued -> Arrays.equals(requested, issued.getPublicKey().getEncoded());
    } catch (GeneralSecurityException | IOException _) {
      return _ -> false;
    }
  }
}
