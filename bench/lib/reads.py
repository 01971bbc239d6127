"""What readers cost: followers of logs, one object, large lists, the docker command on a follower.

One swarm of each side serves all rounds, since filling it takes longer than measuring.
"""

import itertools
import json
import statistics
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from api import Api, service
from machines import CannotRun, eventually, processor_seconds, resident_megabytes, say
from report import Results
from swarms import PEERS, Swarm

SERVICES = 2000
READERS = 16
TALKERS = 50
FOLLOWERS = 100
WINDOW = 8.0
WORD = b"<tick>"


def _of_managers(swarm, measure):
    return sum(measure(swarm.manager_pid(host)) for host in swarm.managers)


def _follow(api, lines, client, enough):
    with api.stream("/services/talker/logs?follow=1&stdout=1&stderr=1&tail=0") as answer:
        rest = b""
        while not enough.is_set() and (piece := answer.read1()):
            text = rest + piece
            lines[client] += text.count(WORD)
            rest = text[1 - len(WORD):]


def _logs(swarm, results, rounds, clients):
    lines = [0] * clients
    enough = threading.Event()
    title = "logs of %d tasks, followed by %d: " % (TALKERS, clients)
    with ThreadPoolExecutor(clients) as pool:
        try:
            api = swarm.api(swarm.leader(), 120)
            following = [pool.submit(_follow, api, lines, n, enough) for n in range(clients)]
            eventually("every client gets lines", lambda: min(lines) >= 3 * TALKERS)
            for _ in range(rounds):
                used, seen = _of_managers(swarm, processor_seconds), sum(lines)
                time.sleep(WINDOW)
                used, seen = _of_managers(swarm, processor_seconds) - used, sum(lines) - seen
                results.add(title + "lines per second for each", swarm.label, seen / clients / WINDOW, "")
                results.add(title + "share of one CPU", swarm.label, 100 * used / WINDOW, "%")
                results.add(title + "memory", swarm.label, _of_managers(swarm, resident_megabytes), "MB")
        finally:
            enough.set()
        for client in following:
            client.result()


def _talk(swarm, results, rounds):
    spec = service("talker", TALKERS)
    spec["TaskTemplate"]["ContainerSpec"].update(
        Args=["sh", "-c", "while sleep 1; do echo '%s'; done" % WORD.decode()], StopSignal="SIGKILL")
    talker = swarm.api(1).post("/services/create", spec)["ID"]
    eventually("the tasks run", lambda: len(swarm.running(1, talker, 30)) == TALKERS, 300, 1)
    for clients in (1, FOLLOWERS):
        _logs(swarm, results, rounds, clients)
    swarm.api(1).call("DELETE", "/services/" + talker)
    eventually("the tasks are gone", lambda: not swarm.api(1).get("/tasks"), every=1)


def _fill(swarm, api):
    """The tasks fit no node: 2,000 containers would measure the machine."""
    def create(number):
        spec = service("s%d" % number, 1)
        spec["TaskTemplate"]["Placement"] = {"Constraints": ["node.labels.nowhere==true"]}
        api.post("/services/create", spec)

    def at_rest():
        used = _of_managers(swarm, processor_seconds)
        time.sleep(3)
        return _of_managers(swarm, processor_seconds) - used < 1

    with ThreadPoolExecutor(READERS) as pool:
        list(pool.map(create, range(SERVICES)))
    eventually("all tasks are there", lambda: at_rest() and len(api.get("/tasks")) == SERVICES, 600)


def _read(api: Api, target: str) -> bytes:
    """On a connection of its own, and not parsed: that would measure Python."""
    with api.stream(target) as answer:
        return answer.read()


def _growth(api, pid):
    """Megabytes that a process takes more while many read all tasks."""
    before = most = resident_megabytes(pid)
    with ThreadPoolExecutor(READERS) as pool:
        readers = [pool.submit(_read, api, "/tasks") for _ in range(READERS)]
        while not all(reader.done() for reader in readers):
            time.sleep(0.2)
            most = max(most, resident_megabytes(pid))
    for reader in readers:
        reader.result()
    return most - before


def _command(socket: str, kind: str) -> None:
    done = subprocess.run(["docker", "-H", "unix://" + socket, kind, "ls"], text=True, capture_output=True)
    if done.returncode != 0:
        raise CannotRun("docker %s ls: %s" % (kind, done.stderr.strip()))


def _row(swarm: Swarm, results: Results, title: str, goal: str, times: int, request: Callable[[], object]) -> None:
    """The median of so many requests in a row, and the managers' CPU time for one."""
    took = []
    before = _of_managers(swarm, processor_seconds)
    for _ in range(times):
        began = time.monotonic()
        request()
        took.append(1000 * (time.monotonic() - began))
    used = _of_managers(swarm, processor_seconds) - before
    results.add(title, swarm.label, statistics.median(took), "ms", goal)
    results.add(title + ": CPU time", swarm.label, 1000 * used / times, "ms")


def measure(swarm: Swarm, results: Results) -> None:
    leader = swarm.leader()
    api = swarm.api(leader, 120)
    follower = swarm.socket(swarm.others(leader)[0])
    services = itertools.cycle(api.get("/services"))
    _row(swarm, results, f"one service of {SERVICES:,}", "twice Docker's", 1000,
         lambda: _read(api, "/services/" + next(services)["ID"]))
    for target, goal in (("/tasks", "less than Docker"), ("/services", "")):
        if len(json.loads(_read(api, target))) != SERVICES:
            raise CannotRun("%s does not list %d objects" % (target, SERVICES))
        _row(swarm, results, f"`GET {target}`, {SERVICES:,}", goal, 20, lambda: _read(api, target))
    for kind, goal in (("service", "less than Docker"), ("node", "")):
        _row(swarm, results, "`docker %s ls` on a follower" % kind, goal, 10, lambda: _command(follower, kind))


def _lists(swarm, results, rounds):
    _fill(swarm, swarm.api(swarm.leader(), 120))
    for _ in range(rounds):
        measure(swarm, results)
    # Once: a second round would find the memory of the first.
    leader = swarm.leader()
    results.add("%d read all tasks at once: the leader grows by" % READERS, swarm.label,
                _growth(swarm.api(leader, 120), swarm.manager_pid(leader)), "MB")


def run(rounds, sides):
    results = Results("three managers")
    for side in sides:
        with PEERS[side]() as swarm:
            say("reads, logs: " + side)
            _talk(swarm, results, rounds)
            say("reads, lists: " + side)
            _lists(swarm, results, rounds)
    return results
