package dev.waggle.manager.adapter.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Predicate;

/** Recognises a machine that asks again because it did not hear the answer. */
public final class SameKey {
  private SameKey() {}

  /** Whether a certificate was issued for the key of this request; never for unreadable text. */
  public static Predicate<X509Certificate> as(String requestPem) {
    try {
      byte[] requested = Pem.request(requestPem).getSubjectPublicKeyInfo().getEncoded();
      return issued -> Arrays.equals(requested, issued.getPublicKey().getEncoded());
    } catch (GeneralSecurityException | IOException e) {
      return issued -> false;
    }
  }
}
