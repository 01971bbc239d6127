package dev.waggle.manager.app.admission;

import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.access.Certificates.Listing;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.core.membership.cluster.LateRenewal;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The node certificates that this manager's state lists. A valid certificate is accepted only with
 * a listed key, and a node may renew with a listed one even after it has expired. The state is used
 * from the first applied entry on: managers that were all down until their certificates expired
 * must elect a leader with those certificates before any can be renewed. Thread-safe.
 */
public final class ListedCertificates {

  private volatile ClusterState latest = ClusterState.empty();

  /** Each heartbeat is checked, so a node's text is parsed only when it has changed. */
  private final Map<NodeId, IssuedCertificates> parsed = new ConcurrentHashMap<>();

  /** Caches the node id of each certificate for as long as a connection references it. */
  private final Map<X509Certificate, Optional<NodeId>> subjects =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Set<Runnable> removalListeners = ConcurrentHashMap.newKeySet();

  /** Cached because every ping is checked. Reset when the nodes or the cluster change. */
  private volatile Map<X509Certificate, Listing> listings = noListings();

  private static Map<X509Certificate, Listing> noListings() {
    return Collections.synchronizedMap(new WeakHashMap<>());
  }

  /** See {@link Certificates#onRemoval}. */
  public Runnable onRemoval(Runnable listener) {
    removalListeners.add(listener);
    return () -> removalListeners.remove(listener);
  }

  /** Updates the listing from the newest state, which is empty on a worker. */
  @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
  public synchronized void update(ClusterState state) {
    ClusterState before = latest;
    latest = state;
    if (state.nodes() != before.nodes() || !state.cluster().equals(before.cluster())) {
      listings = noListings(); // reset last, so that nothing from the old state is cached
    }
    if (before.cluster().isEmpty()
        || (before.nodes() != state.nodes()
            && !before.nodes().stream().allMatch(node -> state.nodes().contains(node.id())))) {
      removalListeners.forEach(Runnable::run);
    }
    if (parsed.size() > state.nodes().size()) {
      parsed.keySet().removeIf(id -> !state.nodes().contains(id));
    }
  }

  /**
   * Classifies a peer's certificate. If this manager's own certificate is invalid too, its clock
   * may be wrong. It then accepts every listed key, because a leader that refused all nodes would
   * mark them Down.
   *
   * @param ownIsValid whether this manager's own certificate is valid by the same clock
   */
  public Certificates.CertificateStatus classify(
      X509Certificate peerCert, Instant now, BooleanSupplier ownIsValid) {
    if (NodeCertificate.isValidAt(peerCert, now)) {
      return Certificates.CertificateStatus.VALID;
    }
    Certificates.CertificateStatus status = classify(peerCert);
    return status == Certificates.CertificateStatus.RENEWABLE && !ownIsValid.getAsBoolean()
        ? Certificates.CertificateStatus.VALID
        : status;
  }

  /** While the external CA is down, also accepts expired certificates that are renewable. */
  public Certificates.CertificateStatus classifyWithoutCa(X509Certificate peerCert, Instant now) {
    ClusterState state = latest;
    return classify(
        peerCert,
        now,
        () -> node(state, peerCert).filter(node -> LateRenewal.isOver(state, node)).isPresent());
  }

  /** Classifies an expired certificate: it is renewable only if its key is still listed. */
  public Certificates.CertificateStatus classify(X509Certificate expired) {
    return node(latest, expired)
            .filter(node -> issuedTo(node).containsKey(expired.getPublicKey()))
            .isPresent()
        ? Certificates.CertificateStatus.RENEWABLE
        : Certificates.CertificateStatus.NOT_RENEWABLE;
  }

  /** Returns whether the peer is a manager and the key is listed for it. */
  public boolean isManagerKey(Identity peer, PublicKey key) {
    return latest
        .nodes()
        .get(peer.nodeId())
        .filter(node -> node.role() == Role.MANAGER && issuedTo(node).containsKey(key))
        .isPresent();
  }

  /** Looks up a certificate. Without a state (worker, new learner), all count as listed. */
  public Listing listing(X509Certificate peerCert) {
    return listings.computeIfAbsent(peerCert, this::lookUp);
  }

  private Listing lookUp(X509Certificate peerCert) {
    ClusterState state = latest;
    return state.cluster().isEmpty()
        ? Listing.LISTED
        : node(state, peerCert)
            .map(node -> isAccepted(state, node, issuedTo(node), peerCert))
            .map(isAccepted -> isAccepted ? Listing.LISTED : Listing.OTHER_KEY)
            .orElse(Listing.NO_NODE);
  }

  /**
   * Returns whether the Raft port refuses the key. Without a leader, this manager's state may be
   * too old to list the next leader's key, so only keys known to be replaced are refused.
   */
  public boolean refusesOnRaftPort(X509Certificate peerCert, boolean leaderKnown) {
    return leaderKnown
        ? listing(peerCert) == Listing.OTHER_KEY
        : node(latest, peerCert).filter(node -> issuedTo(node).supersedes(peerCert)).isPresent();
  }

  /** Returns whether the state allows the node to present the certificate. */
  static boolean isAccepted(
      ClusterState state, Node node, IssuedCertificates issued, X509Certificate peerCert) {
    return issued.containsKey(peerCert.getPublicKey())
        || !(listsAllKeys(state, node, issued) || issued.supersedes(peerCert));
  }

  /**
   * Returns whether all keys of the node are listed. They may not be, because a swarm restored from
   * a backup has missed renewals, and the oldest release did not keep the key of a node whose
   * response was lost.
   */
  private static boolean listsAllKeys(ClusterState state, Node node, IssuedCertificates issued) {
    long epoch = state.cluster().map(swarm -> swarm.bookkeeping().epoch()).orElse(0L);
    return node.bookkeeping().certifiedEpoch().isPresent()
        ? node.bookkeeping().certifiedEpoch().getAsLong() == epoch
        : epoch <= 1 && issued.hasPreviousKey();
  }

  private Optional<Node> node(ClusterState state, X509Certificate peerCert) {
    return subjects
        .computeIfAbsent(peerCert, ListedCertificates::subject)
        .flatMap(state.nodes()::get);
  }

  private static Optional<NodeId> subject(X509Certificate peerCert) {
    try {
      return Optional.of(Identity.of(peerCert).nodeId());
    } catch (CertificateException _) {
      return Optional.empty();
    }
  }

  public IssuedCertificates issuedTo(Node node) {
    String text = node.bookkeeping().certificatePem().orElse("");
    return parsed.compute(
        node.id(),
        (_, cached) ->
            cached != null && cached.text().equals(text) ? cached : IssuedCertificates.of(text));
  }
}
