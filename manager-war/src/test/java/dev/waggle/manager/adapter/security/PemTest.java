package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.NativeCiphers;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Security;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class PemTest {
  @Test
  @ExtendWith(NativeCiphers.Without.class)
  void a_key_stays_a_pair_where_the_server_has_registered_bouncycastle()
      throws GeneralSecurityException {
    KeyPair pair = NodeKey.newPair();
    Security.addProvider(new BouncyCastleProvider());
    try {
      assertThat(Keys.isPair(Pem.privateKey(Pem.privateKey(pair.getPrivate())), pair.getPublic()))
          .isTrue();
    } finally {
      Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
    }
  }
}
