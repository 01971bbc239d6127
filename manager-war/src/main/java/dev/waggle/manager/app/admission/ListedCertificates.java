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
 * The node certificates that this manager's state lists. A valid certificate counts only with a
 * listed key, and a node may renew with a listed one even after it has expired. The state counts
 * from the first applied entry on: managers that were all down until their certificates expired
 * must elect a leader with those certificates before any can be renewed. Thread-safe.
 */
public final class ListedCertificates {

  private volatile ClusterState told = ClusterState.empty();

  /** Each heartbeat is checked, so a node's text is parsed only when it has changed. */
  private final Map<NodeId, IssuedCertificates> parsed = new ConcurrentHashMap<>();

  /** The same for the subject of a certificate, as long as a connection shows it. */
  private final Map<X509Certificate, Optional<NodeId>> subjects =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Set<Runnable> removalListeners = ConcurrentHashMap.newKeySet();

  /** Each ping asks. Replaced when an answer may differ. */
  private volatile Map<X509Certificate, Listing> listings = noListings();

  private static Map<X509Certificate, Listing> noListings() {
    return Collections.synchronizedMap(new WeakHashMap<>());
  }

  /** See {@link Certificates#onRemoval}. */
  public Runnable onRemoval(Runnable listener) {
    removalListeners.add(listener);
    return () -> removalListeners.remove(listener);
  }

  /** The newest state; an empty one on a worker. */
  @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
  public synchronized void told(ClusterState state) {
    ClusterState before = told;
    told = state;
    if (state.nodes() != before.nodes() || !state.cluster().equals(before.cluster())) {
      listings = noListings(); // after the state, so that no outdated answer gets in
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
   * What a certificate is worth to this manager. Where its own is not valid either, its clock may
   * be wrong: as long as that lasts the state decides alone, for a leader that refused all nodes
   * would take them for dead.
   *
   * @param ownIsValid whether this manager's own certificate is, by the same clock
   */
  public Certificates.Worth worth(X509Certificate shown, Instant now, BooleanSupplier ownIsValid) {
    if (NodeCertificate.isValidAt(shown, now)) {
      return Certificates.Worth.VALID;
    }
    Certificates.Worth worth = worth(shown);
    return worth == Certificates.Worth.ENDED && !ownIsValid.getAsBoolean()
        ? Certificates.Worth.VALID
        : worth;
  }

  /** While the external CA is away, a certificate that it would have renewed still counts. */
  public Certificates.Worth worthWithoutCa(X509Certificate shown, Instant now) {
    ClusterState state = told;
    return worth(
        shown,
        now,
        () -> node(state, shown).filter(node -> LateRenewal.isOver(state, node)).isPresent());
  }

  /** What an expired certificate is worth: a renewal, if it was one of its node's last. */
  public Certificates.Worth worth(X509Certificate ended) {
    return node(told, ended).filter(node -> issued(node).include(ended.getPublicKey())).isPresent()
        ? Certificates.Worth.ENDED
        : Certificates.Worth.FORGOTTEN;
  }

  /** Whether this key is one of the last of that node, and the node is a manager now. */
  public boolean areOfManager(Identity peer, PublicKey key) {
    return told.nodes()
        .get(peer.nodeId())
        .filter(node -> node.role() == Role.MANAGER && issued(node).include(key))
        .isPresent();
  }

  /** All are listed as long as there is no swarm in the state: on a worker, or a new learner. */
  public Listing listing(X509Certificate shown) {
    return listings.computeIfAbsent(shown, this::lookUp);
  }

  private Listing lookUp(X509Certificate shown) {
    ClusterState state = told;
    return state.cluster().isEmpty()
        ? Listing.LISTED
        : node(state, shown)
            .map(node -> counts(state, node, issued(node), shown))
            .map(counts -> counts ? Listing.LISTED : Listing.OTHER_KEY)
            .orElse(Listing.NO_NODE);
  }

  /**
   * Whether the Raft port is closed to that key. Without a leader this manager's state may be of
   * any age, and the next leader's key newer than it. So only a key that is older is refused then.
   */
  public boolean keepsOutOfLog(X509Certificate shown, boolean leaderKnown) {
    return leaderKnown
        ? listing(shown) == Listing.OTHER_KEY
        : node(told, shown).filter(node -> issued(node).haveReplaced(shown)).isPresent();
  }

  /** Whether the node, as that state has it, may present the certificate. */
  static boolean counts(
      ClusterState state, Node node, IssuedCertificates issued, X509Certificate shown) {
    return issued.include(shown.getPublicKey())
        || !(isComplete(state, node, issued) || issued.haveReplaced(shown));
  }

  /**
   * Whether the node can hold no other key. A swarm that was recreated from a backup has missed
   * renewals, and the oldest version stored no key of a node that missed the answer.
   */
  private static boolean isComplete(ClusterState state, Node node, IssuedCertificates issued) {
    long epoch = state.cluster().map(swarm -> swarm.bookkeeping().epoch()).orElse(0L);
    return node.bookkeeping().certifiedEpoch().isPresent()
        ? node.bookkeeping().certifiedEpoch().getAsLong() == epoch
        : epoch <= 1 && issued.haveFormerKey();
  }

  private Optional<Node> node(ClusterState state, X509Certificate shown) {
    return subjects.computeIfAbsent(shown, ListedCertificates::subject).flatMap(state.nodes()::get);
  }

  private static Optional<NodeId> subject(X509Certificate shown) {
    try {
      return Optional.of(Identity.of(shown).nodeId());
    } catch (CertificateException e) {
      return Optional.empty();
    }
  }

  public IssuedCertificates issued(Node node) {
    String text = node.bookkeeping().certificatePem().orElse("");
    return parsed.compute(
        node.id(),
        (id, known) ->
            known != null && known.text().equals(text) ? known : IssuedCertificates.of(text));
  }
}
