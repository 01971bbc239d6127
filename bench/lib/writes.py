"""Acknowledged writes per second: services without replicas, created by clients that never pause."""

import json
import os
import subprocess
import sys
import time

from machines import CannotRun, say
from report import Results
from swarms import PEERS, Swarm

LOAD = os.path.join(os.path.dirname(os.path.abspath(__file__)), "load.py")
CLIENTS = 64
SECONDS = 10
WARMUP = 5


def load(swarm: Swarm, clients: int, seconds: float, warmup: float, sockets: list[str]) -> dict:
    pids = ",".join(str(swarm.manager_pid(host)) for host in swarm.managers)
    done = subprocess.run(
        [sys.executable, "-B", LOAD, str(clients), str(seconds), str(warmup), pids, *sockets],
        text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=seconds + warmup + 180)
    if done.returncode != 0:
        raise CannotRun("the clients exited: " + (done.stderr.strip().splitlines() or ["?"])[-1])
    answer = json.loads(done.stdout)
    if answer["refused"]:
        say("  %d writes were refused, the last with: %s" % (answer["refused"], answer["text"]))
    return answer


def measure(swarm: Swarm, results: Results) -> None:
    """The many come first: they warm up both sides for the one."""
    leader = swarm.leader()
    sockets = [swarm.socket(h) for h in [leader] + swarm.others(leader)]

    def row(title: str, clients: int, warmup: float, at: list[str], goal: str = "") -> None:
        done = load(swarm, clients, SECONDS, warmup, at)
        results.add(title + ": writes a second", swarm.label, done["rate"], "", goal)
        results.add(title + ": a write, median", swarm.label, done["median"], "ms")
        results.add(title + ": a write, 99th percentile", swarm.label, done["p99"], "ms")
        results.add(title + ": CPU time of a write", swarm.label, done["cpu"], "ms")
        time.sleep(1)

    row("%d clients at the leader" % CLIENTS, CLIENTS, WARMUP, sockets[:1], "five times Docker's")
    row("one client at the leader", 1, 2, sockets[:1], "more than Docker's")
    row("%d clients over all three managers" % CLIENTS, CLIENTS, 2, sockets)


def run(rounds, sides):
    results = Results("three managers")
    for number in range(rounds):
        for side in sides:
            say("writes, round %d of %d: %s" % (number + 1, rounds, side))
            with PEERS[side]() as swarm:
                measure(swarm, results)
    return results
