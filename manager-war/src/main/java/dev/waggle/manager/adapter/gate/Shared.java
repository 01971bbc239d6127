package dev.waggle.manager.adapter.gate;

import dev.waggle.node.SharedSocket;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What all connections of one gate share.
 *
 * @param containers the socket for containers that ask for the engine's; null before it is open
 */
record Shared(
    GateConfig config,
    GateLimits limits,
    GateSecret secret,
    EngineVersions engineVersions,
    LeaderChanges leaderChanges,
    Departures departures,
    BodyBudget bodies,
    BodyBudget strangersBodies,
    Dialer dialer,
    IdleBacks idle,
    NodeCalls calls,
    BrokenExecs brokenExecs,
    AtomicReference<@Nullable SharedSocket> containers) {}
