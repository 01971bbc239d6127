"""What it adds to a plan that the leader asks the nodes for volumes, paths and images."""

import base64
import os
import statistics
import time

from machines import CannotRun, say
from report import Results
from swarms import WaggleSwarm

SERVICES, PLANS = 50, 7

# The tasks fit no node, so nothing starts while the plans are timed.
PLAIN = "deploy: {{placement: {{constraints: [node.labels.bench==none]}}}}"
MOUNTING = "volumes: ['data{0}:/data', '/srv/shop/files{0}:/files']"


def request(setting: str) -> dict[str, object]:
    lines = ["services:"]
    lines += [f"  app{n}: {{image: app{n}, {setting.format(n)}}}" for n in range(SERVICES)]
    lines += ["volumes:", *(f"  data{n}:" for n in range(SERVICES))]
    files = {"compose.yaml": base64.b64encode("\n".join(lines).encode()).decode()}
    return {"Compose": list(files), "Files": files, "ResolveImage": "never"}


def fill(swarm: WaggleSwarm, host: int) -> None:
    """As Compose leaves its machine."""
    for n in range(SERVICES):
        swarm.engine(host).post(f"/images/busybox/tag?repo=app{n}")
        volume = swarm.engine(host).post("/volumes/create", {"Name": f"shop_data{n}"})
        files = os.path.join(swarm.hosts.directory, swarm.hosts.name(host), f"srv/shop/files{n}")
        for directory in (volume["Mountpoint"], files):
            os.makedirs(os.path.join(directory, "rows"))


def measure(swarm: WaggleSwarm, results: Results) -> None:
    api = swarm.api(swarm.leader())

    def plan(stack: str, setting: str) -> float:
        time.sleep(0.5)  # the nodes dial again after each call
        began = time.monotonic()
        answer = api.post(f"/waggle/v1/stacks/{stack}/plan", request(setting))
        seconds = time.monotonic() - began
        if setting == MOUNTING and swarm.hosts.name(2) not in str(answer["Stack"]):
            raise CannotRun("the plan has not found the data")
        return seconds

    fill(swarm, 2)
    api.post("/waggle/v1/stacks/plain/deploy", request(PLAIN))
    pairs = [(plan("plain", PLAIN), plan("shop", MOUNTING)) for _ in range(PLANS)]
    plain, looking = (statistics.median(times) for times in zip(*pairs))
    results.add("unchanged and without mounts: no node is asked", swarm.label, plain)
    results.add("new, each with a volume, a bind and an image", swarm.label, looking)
    results.add("the difference", swarm.label, looking - plain, goal="≤ 0.5 s")
    first = pairs[0][1] - pairs[0][0]
    results.add("the difference in a swarm's first plan", swarm.label, first, goal="≤ 0.5 s")


def run(rounds: int) -> Results:
    results = Results(f"a plan of {SERVICES} services, three nodes", (WaggleSwarm.label,))
    for number in range(rounds):
        say(f"data, round {number + 1} of {rounds}")
        with WaggleSwarm(managers=1) as swarm:
            measure(swarm, results)
    return results
