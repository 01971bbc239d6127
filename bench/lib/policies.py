"""What a rebalancing and a drain cost clients, and how late a job's run begins."""

import time
from collections.abc import Callable
from typing import Any

from machines import eventually, say
from networks import NODES, SECOND, Clients, server
from report import Results
from swarms import WaggleSwarm

REPLICAS = 20


class Bench(Clients):
    """A manager, two workers, and a client on a machine outside."""

    def counts(self, name: str) -> list[int]:
        """The service's running tasks on each node."""
        tasks = self.api.get("/tasks", service=name)
        nodes = [t["NodeID"] for t in tasks if t["Status"]["State"] == "running"]
        return [nodes.count(self.swarm.node_id(host)) for host in NODES]

    def set_availability(self, host: int, availability: str) -> None:
        node = self.api.get("/nodes/" + self.swarm.node_id(host))
        spec = {**node["Spec"], "Availability": availability}
        self.api.post(f"/nodes/{node['ID']}/update?version={node['Version']['Index']}", spec)

    def serve(self, name: str, port: int, replicas: int, more: dict[str, Any]) -> None:
        spec = {**server(name, port, replicas), **more}
        del spec["TaskTemplate"]["Networks"]
        spec["TaskTemplate"]["ContainerSpec"]["Healthcheck"] = {
            "Test": ["CMD-SHELL", "nc 127.0.0.1 80 -e true"],
            "Interval": 5 * SECOND,
        }
        self.api.post("/services/create", spec)
        eventually(name + " runs", lambda: sum(self.counts(name)) == replicas, 300, 1)
        self.until_answered(port)

    def measure(
        self, title: str, port: int, host: int, availability: str, done: Callable[[], bool]
    ) -> None:
        with self.load(port) as requests:
            began = time.monotonic()
            self.set_availability(host, availability)
            eventually(title, done, 600, 0.5)
            self.add(title, time.monotonic() - began, "s")
        self.add(title + ": requests", len(requests), "")
        self.add(title + ": lost", sum(1 for request in requests if request[2]), "", "0")

    def rebalance(self) -> None:
        self.set_availability(3, "drain")
        self.serve("web", 8080, REPLICAS, {"Labels": {"dev.waggle.rebalance": "auto"}})
        title = "10, 10, 0 → 7, 7, 6"
        self.measure(title, 8080, 3, "active", lambda: self.counts("web") == [7, 7, 6])
        self.api.call("DELETE", "/services/web")

    def drain(self) -> None:
        self.serve("one", 8081, 1, {"UpdateConfig": {"Parallelism": 1, "Order": "start-first"}})
        at = self.counts("one").index(1)
        title = "drain of the only task, start-first"
        self.measure(title, 8081, NODES[at], "drain", lambda: self.counts("one")[at] == 0)

    def schedule(self) -> None:
        spec = {
            "Name": "job",
            "Labels": {"dev.waggle.cron": "* * * * *"},
            "TaskTemplate": {"ContainerSpec": {"Image": "traffic:latest", "Args": ["true"]}},
            "Mode": {"ReplicatedJob": {}},
        }
        self.api.post("/services/create", spec)

    def lateness(self) -> None:
        """Of the runs beside the rebalancing."""
        for task in self.api.get("/tasks", service="job"):
            if task["Status"]["State"] == "complete":
                host = next(h for h in NODES if self.swarm.node_id(h) == task["NodeID"])
                container = task["Status"]["ContainerStatus"]["ContainerID"]
                state = self.swarm.engine(host).get(f"/containers/{container}/json")["State"]
                self.add("a run is due → it begins", second(task["CreatedAt"]), "s", "≤ 2 s")
                self.add("… its container runs", second(state["StartedAt"]), "s")


def second(timestamp: str) -> float:
    """The seconds since the full minute."""
    return float(timestamp.rstrip("Z").rpartition(":")[2])


def run(rounds: int) -> Results:
    results = Results("policies", ("Waggle",))
    for number in range(rounds):
        say(f"policies, round {number + 1} of {rounds}")
        with WaggleSwarm(len(NODES), 1) as swarm:
            bench = Bench(swarm, results)
            bench.schedule()
            bench.rebalance()
            bench.lateness()
            bench.drain()
    return results
