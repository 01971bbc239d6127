package dev.waggle.sim.manager;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.model.id.NodeId;
import dev.waggle.sim.lifecycle.SimDataDirectory;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The members of one log: its voters by raft id, and the processes that have it open. */
public final class SimGroup {
  private final Simulation world;
  private final Map<String, Voter> voters = new LinkedHashMap<>();
  private final Map<SimHost, String> open = new LinkedHashMap<>();

  /** A voter, and the log files that hold the entries it has acknowledged. */
  private record Voter(SimHost host, SimDataDirectory.StoredLog files) {}

  SimGroup(Simulation world) {
    this.world = world;
  }

  public void addVoter(SimHost host) {
    voters.putIfAbsent(
        host.dataDirectory().raftId().orElseThrow(),
        new Voter(host, host.dataDirectory().log().orElseThrow()));
  }

  void removeVoter(String raftId) {
    Optional.ofNullable(voters.remove(raftId))
        .ifPresent(gone -> world.trace().line(gone.host().name(), "votes no more"));
  }

  public void opened(SimHost host) {
    String raftId = host.dataDirectory().raftId().orElseThrow();
    Voter voter = voters.get(raftId);
    world
        .invariants()
        .require(
            voter == null || voter.files() == host.dataDirectory().log().orElseThrow(),
            host + " votes from a replaced log");
    open.put(host, raftId);
  }

  void closed(SimHost host) {
    open.remove(host);
  }

  /** Voters and learners whose log is open. */
  public List<SimHost> members() {
    return List.copyOf(open.keySet());
  }

  public boolean isOpen(SimHost host) {
    return open.containsKey(host);
  }

  /** Returns all voters, including those that are down. */
  public List<SimHost> voters() {
    return voters.values().stream().map(Voter::host).toList();
  }

  /** Returns whether the host has the log open under a raft id that votes. */
  public boolean votesNow(SimHost host) {
    return voters.containsKey(open.get(host));
  }

  public LogMembers seenBy(SimHost manager) {
    return new LogMembers(
        List.copyOf(voters.keySet()),
        open.keySet().stream()
            .filter(member -> world.network().connects(manager, member))
            .map(open::get)
            .collect(Collectors.toSet()));
  }

  /** The voters that answer that manager now. */
  public List<NodeId> reachedBy(SimHost manager) {
    List<NodeId> heard = new ArrayList<>();
    for (SimHost member : open.keySet()) {
      if (votesNow(member)
          && world.network().connects(manager, member)
          && !manager.isPaused()
          && !member.isPaused()) {
        heard.add(member.id());
      }
    }
    return heard;
  }

  public boolean hasMajority(SimHost host) {
    return reachedBy(host).size() * 2 > voters.size();
  }

  /** Returns whether the other unpaused voters are a majority, and so can elect a leader. */
  boolean canReplace(SimHost leader) {
    long others =
        open.keySet().stream().filter(v -> v != leader && votesNow(v) && !v.isPaused()).count();
    return others * 2 > voters.size();
  }
}
