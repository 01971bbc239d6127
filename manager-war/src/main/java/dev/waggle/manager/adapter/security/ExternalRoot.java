package dev.waggle.manager.adapter.security;

import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.cluster.CaConfig;
import java.util.List;
import java.util.Optional;

/**
 * A root and the external CAs that sign for it.
 *
 * @param urls in the order of the settings; may be empty
 * @param currentPem the current root. As in Docker, it may also sign the CAs' TLS certificates
 */
public record ExternalRoot(String pem, List<String> urls, String currentPem) {
  public static ExternalRoot of(String pem, CaConfig settings, String currentPem) {
    return new ExternalRoot(
        pem,
        settings.externalCas().orElse(List.of()).stream()
            .filter(ca -> ca.signsFor(pem, currentPem))
            .flatMap(ca -> ca.url().stream())
            .distinct()
            .toList(),
        currentPem);
  }

  public static ExternalRoot of(String pem, Cluster cluster) {
    return of(
        pem, cluster.spec().caConfig().orElse(CaConfig.DEFAULT), cluster.bookkeeping().caCertPem());
  }

  /** The external CAs for node certificates, if any. They sign even if the swarm has the key. */
  public static Optional<ExternalRoot> ofNodes(Cluster cluster) {
    return Optional.of(of(cluster.bookkeeping().signerCertPem(), cluster))
        .filter(root -> !root.urls().isEmpty());
  }

  public ExternalRoot withUrls(List<String> others) {
    return new ExternalRoot(pem, others, currentPem);
  }
}
