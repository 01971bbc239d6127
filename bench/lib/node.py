"""What a node costs without requests: its start, its memory, and its CPU time when idle."""

import glob
import time
from concurrent.futures import ThreadPoolExecutor

from api import Refused, service
from machines import CannotRun, eventually, own_megabytes, processor_seconds, resident_megabytes, say
from report import Results
from scale import until_running
from swarms import PEERS, Swarm, WaggleSwarm

TASKS = 60
SERVICES = 2000
CLIENTS = 16
REST = 10.0
IDLE = 10.0
# More often would take CPU time from the start that is measured.
POLL = 0.05


def _single(results: Results, side: type) -> Swarm:
    """One node. Waggle's first start is measured; Docker's is its engine's."""
    class Timed(side):
        def boot(self, host: int) -> None:
            began = time.monotonic()
            super().boot(host)
            _started(results, self, host, "first start, in no swarm → first answer", began)

    return Timed(1) if issubclass(side, WaggleSwarm) else side(1)


def _started(results: Results, swarm: Swarm, host: int, event: str, began: float, goal: str = "") -> None:
    results.add(event, swarm.label, time.monotonic() - began, "s", goal)
    results.add(event + ": CPU time", swarm.label, processor_seconds(swarm.manager_pid(host), children=True))


def _restart(results: Results, swarm: Swarm, host: int, event: str, target: str, count: int, goal: str) -> None:
    """Kills a manager, and measures its next start until it lists so many objects."""
    def lists_all() -> bool:
        try:
            return len(swarm.api(host).get(target)) == count
        except Refused:
            return False

    if isinstance(swarm, WaggleSwarm):
        swarm.kill_manager(host)
        start = swarm.launch
    else:
        swarm.hosts.poweroff(host)
        start = swarm.hosts.poweron
    time.sleep(1)
    began = time.monotonic()
    start(host)
    eventually("an answer to " + target, lists_all, every=POLL)
    _started(results, swarm, host, event, began, goal)


def _threads(pid: int) -> dict[str, tuple[int, int]]:
    """For each thread, its nanoseconds on a CPU and how often it got one."""
    found = {}
    for path in glob.glob("/proc/%d/task/*/schedstat" % pid):
        try:
            with open(path) as file:
                nanos, _, turns = map(int, file.read().split())
            found[path] = (nanos, turns)
        except OSError:
            pass  # it has ended
    return found


def _idle(results: Results, swarm: Swarm, hosts: dict[str, int], goal: str = "") -> None:
    """The goal is the first host's. A process's own CPU time counts in steps of 10 ms: too coarse."""
    time.sleep(REST)
    before = {name: _threads(swarm.manager_pid(host)) for name, host in hosts.items()}
    time.sleep(IDLE)
    for name, host in hosts.items():
        after = _threads(swarm.manager_pid(host))
        nanos, turns = (
            sum(now[part] - before[name].get(thread, (0, 0))[part] for thread, now in after.items())
            for part in (0, 1))
        results.add(name + ": CPU time per second", swarm.label, nanos / 1e6 / IDLE, "ms", goal)
        results.add(name + ": wake-ups per second", swarm.label, turns / IDLE, "")
        goal = ""


def _memory(results: Results, swarm: Swarm, host: int, when: str, goal: str = "") -> None:
    """Docker's is that of dockerd, which Waggle needs, too."""
    pid = swarm.manager_pid(host)
    results.add("own memory " + when, swarm.label, own_megabytes(pid), "MB", goal)
    results.add("resident memory " + when, swarm.label, resident_megabytes(pid), "MB")


def one_node(results: Results, swarm: Swarm) -> None:
    _restart(results, swarm, 1, "start of a member → first answer to `docker node ls`", "/nodes", 1, "< 8 s")
    swarm.until_whole()
    _memory(results, swarm, 1, "without tasks")
    service_id = swarm.create(1, "helloworld", TASKS)
    if until_running(swarm, 1, service_id, TASKS, time.monotonic()) is None:
        raise CannotRun("cannot run %d tasks on one node" % TASKS)
    _idle(results, swarm, {"idle with %d tasks" % TASKS: 1})
    _memory(results, swarm, 1, "with %d tasks" % TASKS, "270 MB")


def three_managers(results: Results, swarm: Swarm) -> None:
    def create(number: int) -> None:
        spec = service("s%d" % number, 1)
        spec["TaskTemplate"]["Placement"] = {"Constraints": ["node.labels.nowhere==true"]}
        api.post("/services/create", spec)

    api = swarm.api(swarm.leader(), 120)
    with ThreadPoolExecutor(CLIENTS) as pool:
        list(pool.map(create, range(SERVICES)))
    eventually("all tasks are there", lambda: len(api.get("/tasks")) == SERVICES, every=1)
    leader = swarm.leader()
    follower = swarm.others(leader)[0]
    _idle(results, swarm, {"idle leader of three": leader, "idle follower": follower}, "3 times Docker's")
    _memory(results, swarm, leader, "of the leader of 2,000 services")
    _restart(results, swarm, follower, "start of a follower → it lists 2,000 services", "/services", SERVICES,
             "3 times Docker's")


def run(rounds: int, sides: list[str]) -> Results:
    results = Results("a node")
    for number in range(rounds):
        for side in sides:
            say("node, round %d of %d: %s" % (number + 1, rounds, side))
            with _single(results, PEERS[side]) as swarm:
                one_node(results, swarm)
            with PEERS[side](3) as swarm:
                three_managers(results, swarm)
    return results
