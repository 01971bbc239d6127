package dev.waggle.model.spec.cluster;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Settings of the certificate authority. Certificate and key are write-only. */
@RecordBuilder
public record CaConfig(
    Optional<Duration> nodeCertExpiry,
    Optional<List<ExternalCa>> externalCas,
    Optional<String> signingCaCert,
    Optional<String> signingCaKey,
    Optional<Long> forceRotate,
    Extra extra)
    implements CaConfigBuilder.With {
  public CaConfig {
    externalCas = externalCas.map(Copies::of);
  }

  /** The default lifetime of a node certificate: 90 days. */
  public static final Duration DEFAULT_EXPIRY = Duration.ofHours(2160);

  public static final CaConfig DEFAULT =
      new CaConfig(
          Optional.of(DEFAULT_EXPIRY),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Extra.NONE);

  /** Returns a copy without certificate and key, which API responses never show. */
  public CaConfig withoutSigningKey() {
    return with().signingCaCert(Optional.empty()).signingCaKey(Optional.empty()).build();
  }

  @Override
  public String toString() {
    return "CaConfig[nodeCertExpiry="
        + nodeCertExpiry
        + ", externalCas="
        + externalCas
        + ", signingCaKey=***, forceRotate="
        + forceRotate
        + "]";
  }
}
