"""How long a deploy, a release and the loss of a node take, with the docker command.

A clock starts before the command does. A task serves from the moment at which the manager stores
it as running: it is healthy then, and the mesh may send it requests.
"""

import contextlib
import tempfile
import time
from itertools import pairwise
from pathlib import Path

import builds
from machines import CannotRun, eventually, say
from networks import NODES, Clients
from registry import Registry
from report import Results
from swarms import PEERS, DockerSwarm, Swarm
from timeline import Task, Timeline, epoch

CASES = ("start-first", "short-interval", "stop-first", "lost-node")
REPLICAS = 6
PULL_SECONDS = 15
PORTS = {"web": 8080, "one": 8081, "short": 8082}
PROGRAM = {
    "Cmd": ["sh", "-c", "sleep 2; WHO=$(cat /version) exec traffic serve 80"],
    "Healthcheck": {"Test": ["CMD-SHELL", "nc 127.0.0.1 80 -e true"]},
}


class Bench(Clients):
    """A manager, two workers, and a client on a machine outside."""

    def __init__(self, swarm: Swarm, results: Results, directory: Path, verbose: bool) -> None:
        super().__init__(swarm, results)
        self.verbose = verbose
        self.has_mesh = not isinstance(swarm, DockerSwarm) or Path("/proc/net/ip_vs").exists()
        if not self.has_mesh:
            say("Docker's mesh needs IPVS, which this kernel lacks: no port, and no client")
        engine = swarm.engine(1)
        base = "/containers/" + engine.post("/containers/create", {"Image": "traffic"})["Id"]
        files = engine.get(base + "/export")
        engine.call("DELETE", base)
        self.registry = Registry(directory, files, engine.get("/version")["Arch"])
        self.first = self.registry.push("1", 0, PROGRAM)
        for host in NODES:
            self.registry.serve(self.hosts, host)
            eventually("the registry answers", lambda: self.pull(host), 60, 0.5)
        self.timeline = Timeline(swarm)

    def pull(self, host: int) -> bool:
        with contextlib.suppress(CannotRun):
            return bool(self.hosts.tool("docker", self.hosts.name(host), "pull", self.first))
        return False

    def service(self, command: str) -> None:
        builds.run("docker", "-H", "unix://" + self.swarm.socket(1), "service", *command.split())

    def until_serving(self, name: str, count: int, old: list[Task]) -> list[Task]:
        """Waits for so many tasks other than the old ones."""
        known = {task["ID"] for task in old}

        def serving() -> list[Task]:
            new = [task for task in self.timeline.poll(name) if task["ID"] not in known]
            return new if len(new) == count else []

        return eventually(f"{count} new tasks of {name} serve", serving, 600, 0.25)

    def until_completed(self, name: str) -> float:
        def completed() -> str | None:
            status = self.api.get("/services/" + name).get("UpdateStatus", {})
            return status["CompletedAt"] if status.get("State") == "completed" else None

        return epoch(eventually(f"the update of {name} is completed", completed, 120, 0.25))

    def show(self, title: str, began: float, old: list[Task], new: list[Task]) -> None:
        if self.verbose:
            say(f"{self.swarm.label}, {title}\n{self.timeline.table(began, old, new)}")

    def create(self, name: str, replicas: int, options: str) -> list[Task]:
        port = f"--publish {PORTS[name]}:80" if self.has_mesh else ""
        self.service(f"create -d --name {name} --replicas {replicas} {port} {options} {self.first}")
        return self.until_serving(name, replicas, [])

    def client(self, name: str) -> contextlib.AbstractContextManager[list[list[str]]]:
        if not self.has_mesh:
            return contextlib.nullcontext([])
        self.until_answered(PORTS[name])
        return self.load(PORTS[name], pause=0.1)

    def deploy(self) -> None:
        began = time.time()
        tasks = self.create("web", REPLICAS, "--update-order start-first")
        took = self.timeline.last("running", tasks) - began
        self.add("first deploy, image on the nodes → six tasks serve", took, "s", "Docker's / 5")
        self.show("first deploy", began, [], tasks)

    def start_first(self, title: str, name: str, version: str, goal: str) -> None:
        image = self.registry.push(version, PULL_SECONDS, PROGRAM)
        old = self.timeline.poll(name)
        with self.client(name) as requests:
            began = time.time()
            self.service(f"update -d --image {image} {name}")
            new = self.until_serving(name, REPLICAS, old)
            completed = self.until_completed(name)
        took = self.timeline.last("running", new) - began
        self.add(title + " → six new tasks serve", took, "s", goal)
        self.add(title + " → the update is completed", completed - began, "s")
        nodes = [task["NodeID"] for task in new]
        self.add(title + ": most tasks on one node", max(map(nodes.count, nodes)), "", "2")
        if requests:
            self.add(title + ": requests", len(requests), "")
            self.add(title + ": lost", sum(1 for request in requests if request[2]), "", "0")
        self.show(title, began, old, new)

    def short_interval(self) -> None:
        """With the health check of the guides."""
        check = "--health-interval 5s --health-start-period 1m"
        self.create("short", REPLICAS, "--update-order start-first " + check)
        self.start_first("start-first, interval of 5 s", "short", "4", "")
        self.service("rm short")

    def stop_first(self) -> None:
        # On one node, so that the way back finds its image.
        self.create("one", 1, f"--constraint node.id=={self.swarm.node_id(2)}")
        self.gap("stop-first", self.registry.push("3", PULL_SECONDS, PROGRAM), "Docker's / 8")
        self.gap("stop-first, image on the node", self.first, "")
        self.service("rm one")

    def gap(self, title: str, image: str, goal: str) -> None:
        old = self.timeline.poll("one")
        with self.client("one") as requests:
            time.sleep(1)  # the gap begins at an answered request
            began = time.time()
            self.service(f"update -d --image {image} one")
            new = self.until_serving("one", 1, old)
            self.until_completed("one")
        took = self.timeline.last("running", new) - self.timeline.last("signalled", old)
        self.add(title + ": SIGTERM to the only task → the next serves", took, "s", goal)
        if requests:
            answered = sorted(float(request[0]) for request in requests if not request[2])
            longest = max(b - a for a, b in pairwise([*answered, time.time()]))
            self.add(title + ": the client's gap", longest, "s")
        self.show(title, began, old, new)

    def lose_node(self) -> None:
        host = NODES[-1]
        old = self.timeline.poll("web")
        lost = [task for task in old if self.timeline.hosts[task["NodeID"]] == host]
        self.hosts.unplug(host)
        began = time.time()
        self.hosts.poweroff(host)
        eventually("the node is Down", lambda: self.swarm.states(self.api, 30)[host] == "down")
        down = time.time()
        new = self.until_serving("web", len(lost), old)
        served = self.timeline.last("running", new)
        self.add("a worker loses power → its tasks serve", served - began, "s", "Docker's / 5")
        self.add("a worker loses power → it is Down", down - began, "s")
        self.add("it is Down → its tasks serve", served - down, "s")
        self.show("lost node", began, lost, new)


def run(rounds: int, sides: list[str], cases: list[str], verbose: bool) -> Results:
    results = Results("release")
    for number in range(rounds):
        for side in sides:
            say(f"release, {side}, round {number + 1} of {rounds}")
            with tempfile.TemporaryDirectory() as directory, PEERS[side](len(NODES), 1) as swarm:
                bench = Bench(swarm, results, Path(directory), verbose)
                bench.deploy()
                if "start-first" in cases:
                    bench.start_first("start-first", "web", "2", "Docker's / 3.5")
                if "short-interval" in cases:
                    bench.short_interval()
                if "stop-first" in cases:
                    bench.stop_first()
                if "lost-node" in cases:
                    bench.lose_node()
    return results
