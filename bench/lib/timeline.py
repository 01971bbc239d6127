"""When each task took each step, from the manager's tasks and the engines' events."""

import contextlib
import http.client
import json
import threading
from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime
from typing import Any

from swarms import Swarm

EVENTS = {
    "create": "container",
    "start": "started",
    "health_status: healthy": "healthy",
    "kill": "signalled",
    "die": "stopped",
}
START = ("created", "container", "started", "healthy", "running")
STOP = ("signalled", "stopped")

Task = dict[str, Any]


class Timeline:
    """Times are seconds since the epoch: all hosts have one clock."""

    def __init__(self, swarm: Swarm) -> None:
        self.api = swarm.api(1)
        self.hosts = {swarm.node_id(host): host for host in range(1, swarm.size + 1)}
        self.steps: dict[str, dict[str, float]] = defaultdict(dict)
        for host in self.hosts.values():
            engine = swarm.engine(host)
            engine.timeout = None
            events = engine.stream("/events")
            threading.Thread(target=self.follow, args=(events,), daemon=True).start()

    def follow(self, events: Iterable[bytes]) -> None:
        with contextlib.suppress(OSError, http.client.HTTPException):  # the host is off
            for event in map(json.loads, events):
                task = (event["Actor"].get("Attributes") or {}).get("com.docker.swarm.task.id")
                if task and event["Action"] in EVENTS:
                    self.steps[task].setdefault(EVENTS[event["Action"]], event["timeNano"] / 1e9)

    def poll(self, service: str) -> list[Task]:
        """Returns the tasks that run and should run."""
        wanted = self.api.get("/tasks", **{"service": service, "desired-state": "running"})
        running = [task for task in wanted if task["Status"]["State"] == "running"]
        for task in running:
            self.steps[task["ID"]].setdefault("created", epoch(task["CreatedAt"]))
            self.steps[task["ID"]].setdefault("running", epoch(task["UpdatedAt"]))
        return running

    def last(self, step: str, tasks: list[Task]) -> float:
        return max(self.steps[task["ID"]][step] for task in tasks)

    def table(self, began: float, old: list[Task], new: list[Task]) -> str:
        """A row for each new task, with the old task of its slot."""

        def cells(task: Task, steps: tuple[str, ...]) -> list[str]:
            times = self.steps[task["ID"]]
            since = (f"{times[step] - began:.2f}" if step in times else "-" for step in steps)
            return [str(self.hosts[task["NodeID"]]), *since]

        rows = [["slot", "host", *START, "old: host", *STOP]]
        for task in sorted(new, key=lambda task: epoch(task["CreatedAt"])):
            before = [c for one in old if one["Slot"] == task["Slot"] for c in cells(one, STOP)]
            rows.append([str(task["Slot"]), *cells(task, START), *before])
        return "\n".join("".join(cell.rjust(10) for cell in row) for row in rows)


def epoch(timestamp: str) -> float:
    whole, _, fraction = timestamp.rstrip("Z").partition(".")
    return datetime.fromisoformat(whole + "+00:00").timestamp() + float("0." + fraction)
