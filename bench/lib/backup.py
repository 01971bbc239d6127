"""How long a write waits while a backup of 10,000 tasks is taken."""

import contextlib
import os
import subprocess
import time
from typing import Callable

from api import StandingApi, service
from machines import CannotRun, eventually, say
from report import Results
from swarms import WAGGLE, WaggleSwarm

TASKS = 10_000
SERVICES = 100
BACKUPS = 5
WARMUP_SECONDS = 5


def fill(api: StandingApi) -> None:
    """Tasks with addresses that no node fits: a machine cannot run so many containers."""
    api.post("/networks/create", {
        "Name": "wide", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": "10.128.0.0/16"}]}})
    for number in range(SERVICES):
        spec = service("many%d" % number, TASKS // SERVICES)
        spec["TaskTemplate"]["Placement"] = {"Constraints": ["node.labels.none==true"]}
        spec["TaskTemplate"]["Networks"] = [{"Target": "wide"}]
        api.post("/services/create", spec)
    eventually("%d tasks" % TASKS, lambda: len(api.get("/tasks")) >= TASKS, every=2)


def slowest_write(api: StandingApi, goes_on: Callable[[], bool]) -> float:
    """Of one client that never pauses, in milliseconds. Its writes leave the state as large as it is."""
    slowest = 0.0
    while goes_on():
        began = time.monotonic()
        config = api.post("/configs/create", {"Name": "probe", "Data": "eA=="})["ID"]
        between = time.monotonic()
        api.call("DELETE", "/configs/" + config)
        slowest = max(slowest, between - began, time.monotonic() - between)
    return slowest * 1000


def slowest_within(api: StandingApi, seconds: float) -> float:
    end = time.monotonic() + seconds
    return slowest_write(api, lambda: time.monotonic() < end)


def backup(swarm: WaggleSwarm, api: StandingApi, file: str) -> tuple[float, float]:
    """The seconds that the command takes, and the slowest write meanwhile."""
    began = time.monotonic()
    with subprocess.Popen(
            [WAGGLE, "backup", file, "--data-dir", swarm.data(1), "--passphrase-file", "-"],
            text=True, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as command:
        assert command.stdin and command.stderr
        command.stdin.write("the passphrase of a benchmark\n")
        command.stdin.close()
        slowest = slowest_write(api, lambda: command.poll() is None)
        if command.returncode != 0:
            raise CannotRun("the backup failed: " + command.stderr.read().strip())
    return time.monotonic() - began, slowest


def run(rounds: int) -> Results:
    results = Results("one manager, {:,} tasks".format(TASKS))
    for number in range(rounds):
        say("backup, round %d of %d" % (number + 1, rounds))
        with WaggleSwarm(1) as swarm, contextlib.closing(StandingApi(swarm.socket(1), 120)) as api:
            fill(api)
            slowest_within(api, WARMUP_SECONDS)
            file = os.path.join(swarm.directory, "backup")
            for _ in range(BACKUPS):
                seconds, slowest = backup(swarm, api, file)
                results.add("the slowest write during a backup", swarm.label, slowest, "ms", "< 100 ms")
                results.add("… in as much time without one", swarm.label, slowest_within(api, seconds), "ms")
                results.add("`waggle backup`", swarm.label, seconds)
                results.add("the file", swarm.label, os.path.getsize(file) / 1000, "kB")
    return results
