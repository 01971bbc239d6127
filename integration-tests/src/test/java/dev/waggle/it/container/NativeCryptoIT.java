package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.up.NativeCrypto;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.Security;
import java.security.Signature;
import javax.crypto.Cipher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The native library that the build has put beside the node. */
class NativeCryptoIT {
  private static final String PROVIDER = "AmazonCorrettoCryptoProvider";

  @AfterEach
  void uninstall() {
    Security.removeProvider(PROVIDER);
  }

  @Test
  void it_encrypts_and_signs_and_leaves_randomness_to_the_kernel() throws GeneralSecurityException {
    assertThat(NativeCrypto.install(Path.of(System.getProperty("waggle.node.dir"), "lib")))
        .isEmpty();

    assertThat(Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName()).isEqualTo(PROVIDER);
    assertThat(Signature.getInstance("SHA256withECDSA").getProvider().getName())
        .isEqualTo(PROVIDER);
    assertThat(new SecureRandom().getAlgorithm()).isEqualTo("NativePRNG");
  }
}
