package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeysTest {
  @ParameterizedTest
  @CsvSource({"secp256r1,true,true", "secp384r1,false,true", "secp256k1,false,false"})
  void only_curves_that_every_jdk_signs_with_are_accepted(
      String curve, boolean ofClient, boolean ofRoot) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", new BouncyCastleProvider());
    generator.initialize(new ECGenParameterSpec(curve));
    byte[] key = generator.generateKeyPair().getPublic().getEncoded();

    assertThat(ClientCertificates.key(Base64.getEncoder().encodeToString(key)).isPresent())
        .isEqualTo(ofClient);
    assertThat(Keys.isPortable(SubjectPublicKeyInfo.getInstance(key))).isEqualTo(ofRoot);
  }
}
