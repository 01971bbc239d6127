"""How soon a service grows with its load, and what it costs to measure usage."""

import glob
import os
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path

from api import service
from machines import CannotRun, eventually, processor_seconds, say
from report import Results
from swarms import WaggleSwarm

CASES = ("load", "tasks", "idle")
TASKS = 200
SIDE = "Waggle"
# They measure, send a heartbeat, receive it and keep its figures. Linux cuts the names.
THREADS = ("waggle-usage", "waggle-agent-se", "HttpClient", "gate-io", "waggle-control")

# Each connection costs a task 10 ms of processor time.
SERVER = """
import socket, time
server = socket.create_server(("", 80))
while True:
    until = time.process_time() + 0.01
    server.accept()[0].close()
    while time.process_time() < until:
        pass
"""
# It keeps its rate, however the service fares: one of them needs 1.9 tasks at their aim.
CLIENT = """
import contextlib, socket, sys, time
due = time.monotonic()
while True:
    with contextlib.suppress(OSError):
        socket.create_connection((sys.argv[1], 8080), 0.1).close()
    due += 1 / 9.5
    time.sleep(max(0, due - time.monotonic()))
"""
# Only the node loses sight of them, as one in a container does.
WITHOUT_CGROUPS = ("unshare", "--mount", "sh", "-ec", 'umount -l /sys/fs/cgroup; exec "$@"', "sh")


def load(results: Results) -> None:
    spec = service("web", 2)
    spec["Labels"] = {"dev.waggle.autoscale": "2-12", "dev.waggle.autoscale.cpu": "50%"}
    spec["EndpointSpec"] = {"Ports": [{"TargetPort": 80, "PublishedPort": 8080}]}
    spec["TaskTemplate"] = {
        "ContainerSpec": {"Image": "traffic:latest", "Command": ["python3", "-c", SERVER]},
        "Resources": {"Reservations": {"NanoCPUs": 100_000_000}},
    }
    with WaggleSwarm(1) as swarm:
        client = ["python3", "-c", CLIENT, swarm.hosts.address(1)]
        swarm.hosts.tool("traffic")
        start(swarm, spec)
        swarm.hosts.start(1, client, dict(os.environ), os.devnull)
        time.sleep(60)
        for _ in range(3):
            swarm.hosts.start(1, client, dict(os.environ), os.devnull)
        changes = watch(swarm, 240)
    say("running tasks: " + ", ".join(f"{count} at {at:.0f} s" for at, count in changes))
    # Seven are within the autoscaler's tolerance of a tenth.
    settled = changes[-1][0] if changes[-1][1] >= 7 else None
    results.add("fourfold load on 2 tasks → the last new one runs", SIDE, settled, "s", "≤ 120 s")
    results.add("… tasks", SIDE, changes[-1][1], "", "7 or 8")
    late = sum(at > 120 for at, _ in changes)
    results.add("… changes in the third and fourth minute", SIDE, late, "", "0")


def watch(swarm: WaggleSwarm, seconds: float) -> list[tuple[float, int]]:
    """When the number of running tasks changed, and to what."""
    began = time.monotonic()
    changes: list[tuple[float, int]] = []
    while time.monotonic() - began < seconds:
        count = len(swarm.running(1, "web", 30))
        if not changes or changes[-1][1] != count:
            changes.append((time.monotonic() - began, count))
        time.sleep(1)
    return changes


def start(swarm: WaggleSwarm, spec: dict) -> None:
    swarm.api(1).post("/services/create", spec)
    wanted = spec["Mode"]["Replicated"]["Replicas"]
    eventually("all tasks run", lambda: len(swarm.running(1, spec["Name"], 30)) == wanted, 900, 2)


def sleepers(replicas: int) -> dict:
    spec = service("sleepers", replicas)
    spec["TaskTemplate"]["ContainerSpec"]["Args"] = ["sleep", "100000"]
    return spec


def engine_seconds(swarm: WaggleSwarm) -> float:
    """CPU time of dockerd, containerd and its shims, which read the cgroups for the engine."""
    used = 0.0
    for path in glob.glob("/proc/[0-9]*/cmdline"):
        with suppress(OSError):
            program, _, arguments = Path(path).read_text(errors="replace").partition("\0")
            engine = os.path.basename(program).startswith(("dockerd", "containerd"))
            if engine and swarm.hosts.directory + "/" in arguments:
                used += processor_seconds(int(path.split("/")[2]))
    return used


def all_seconds(swarm: WaggleSwarm) -> float:
    nodes = sum(processor_seconds(node.pid) for node in swarm.processes.values())
    return nodes + engine_seconds(swarm)


def usage_seconds(swarm: WaggleSwarm) -> float:
    """Of the engine, and of the threads that a sample passes."""
    used = engine_seconds(swarm)
    for thread in Path(f"/proc/{swarm.manager_pid(1)}/task").iterdir():
        with suppress(OSError):
            if (thread / "comm").read_text().startswith(THREADS):
                used += int((thread / "schedstat").read_text().split()[0]) / 1e9
    return used


def cost(seconds: int, *counters: Callable[[], float]) -> list[float]:
    """Milliseconds of CPU time per second."""
    before = [(counter, counter(), time.monotonic()) for counter in counters]
    time.sleep(seconds)
    return [1000 * (counter() - then) / (time.monotonic() - at) for counter, then, at in before]


def require_figures(swarm: WaggleSwarm, wanted: int) -> None:
    """Measuring nothing would be cheap."""
    measured = swarm.api(1).get("/waggle/v1/usage")["Services"][0].get("Measured", 0)
    if measured != wanted:
        raise CannotRun(f"{measured} tasks have figures, not {wanted}")


def tasks(results: Results, seconds: int) -> None:
    """Idle shims use more than the goal allows, so the engine's time without a node is deducted."""

    def measured() -> list[float]:
        time.sleep(seconds)
        used = cost(seconds, lambda: usage_seconds(swarm), lambda: all_seconds(swarm))
        require_figures(swarm, TASKS)
        return used

    with WaggleSwarm(1) as swarm:
        start(swarm, sleepers(TASKS))
        by_cgroups, whole = measured()
        swarm.kill_manager(1)
        (alone,) = cost(seconds, lambda: engine_seconds(swarm))
        title = f"usage of {TASKS} tasks: CPU time per second"
        results.add(title, SIDE, by_cgroups - alone, "ms", "< 30 ms")
        results.add("… all that node and engine use", SIDE, whole, "ms")
        results.add("… the engine without a node", SIDE, alone, "ms")
        swarm.wrapper = WITHOUT_CGROUPS
        swarm.boot(1)
        by_engine, _ = measured()
        results.add("… usage if the node sees no cgroups", SIDE, by_engine - alone, "ms", "< 30 ms")


def idle(results: Results, seconds: int, baseline: str | None) -> None:
    """Both at once, because the machine's speed varies more than they differ."""
    other, swarm = WaggleSwarm(3, 1, "wbb", "10.65.0"), WaggleSwarm(3, 1)
    setting = "WAGGLE_HOME=" + os.path.abspath(baseline) if baseline else "WAGGLE_USAGE=off"
    other.wrapper = ("env", setting)
    with ExitStack() as swarms, ThreadPoolExecutor() as threads:
        # They start together, because a younger JVM has more left to compile.
        list(threads.map(swarms.enter_context, (other, swarm)))
        for each in (other, swarm):
            start(each, sleepers(9))
        time.sleep(seconds)
        before, now = cost(seconds, lambda: all_seconds(other), lambda: all_seconds(swarm))
        require_figures(swarm, 9)
        if not baseline:
            require_figures(other, 0)
    results.add("three idle nodes with 9 tasks: CPU time per second", SIDE, now, "ms")
    results.add("… of the baseline", SIDE, before, "ms")
    results.add("… compared", SIDE, now / before, "times", "≤ 1.10")


def run(rounds: int, cases: list[str], seconds: int, baseline: str | None) -> Results:
    results = Results("usage", (SIDE,))
    for number in range(rounds):
        say(f"usage, round {number + 1} of {rounds}")
        if "load" in cases:
            load(results)
        if "tasks" in cases:
            tasks(results, seconds)
        if "idle" in cases:
            idle(results, seconds, baseline)
    return results
