package dev.waggle.manager.adapter.security;

import dev.waggle.model.spec.Role;
import java.util.Optional;

/** Authorizes a TLS peer whose certificate the swarm's root has signed. */
@FunctionalInterface
public interface PeerRule {
  PeerRule MEMBER = _ -> Optional.empty();

  PeerRule MANAGER =
      peer ->
          peer.role() == Role.MANAGER
              ? Optional.empty()
              : Optional.of(
                  "Permission denied: remote certificate not part of OUs: ["
                      + Identity.organizationalUnit(Role.MANAGER)
                      + "]");

  /** Returns why the peer is refused, or empty. Runs on handshake threads, so must not block. */
  Optional<String> refusal(Identity peer);

  /** Both rules; the first that refuses gives the reason. */
  default PeerRule and(PeerRule other) {
    return peer -> refusal(peer).or(() -> other.refusal(peer));
  }
}
