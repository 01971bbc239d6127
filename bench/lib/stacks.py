"""How long `waggle stack` takes to load a Compose file, and to have it accepted."""

import os
import subprocess
import tempfile
import time

from machines import CannotRun, eventually, say
from report import Results
from swarms import PEERS, Swarm, WaggleSwarm

SMALL, LARGE = 50, 200
GROWTH = f"≤ {LARGE // SMALL} times"

# The tasks fit no node: starting containers would take the cores from the side that is still busy.
SERVICE = """\
  app{number}:
    image: busybox:${{BENCH_TAG:-latest}}
    command: sleep 86400
    environment:
      NAME: app{number}
      DATABASE: postgres://db/app{number}
    networks: [net{network}]
    volumes: ["data:/data"]
    secrets: [password]
    healthcheck:
      test: pidof sleep
      interval: 30s
    deploy:
      labels: [team=shop]
      placement:
        constraints: [node.labels.bench==none]
      resources:
        limits: {{cpus: "0.5", memory: 64M}}
"""
REST = """\
networks: {net0: {}, net1: {}, net2: {}, net3: {}}
volumes: {data: {}}
secrets: {password: {file: ./password}}
"""


def write_project(directory: str) -> None:
    texts = {"password": "squeamish"}
    for size in (SMALL, LARGE):
        services = "".join(SERVICE.format(number=n, network=n % 4) for n in range(size))
        texts[f"{size}.yaml"] = 'version: "3.8"\nservices:\n' + services + REST
    for name, text in texts.items():
        with open(os.path.join(directory, name), "w") as file:
            file.write(text)


def stack(swarm: Swarm, label: str, directory: str, words: str) -> tuple[float, float]:
    """The seconds of a whole command, and the most megabytes that it had resident."""
    program, environment = "docker", dict(os.environ)
    if isinstance(swarm, WaggleSwarm) and label != "Docker":
        program, environment = swarm.build.script, swarm.build.environment()
    environment["DOCKER_HOST"] = "unix://" + swarm.socket(swarm.leader())
    command = [program, "stack", *words.split()]
    with tempfile.TemporaryFile("w+") as errors:
        began = time.monotonic()
        process = subprocess.Popen(
            command,
            cwd=directory,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=errors,
        )
        _, process.returncode, usage = os.wait4(process.pid, 0)
        seconds = time.monotonic() - began
        if process.returncode != 0:
            errors.seek(0)
            raise CannotRun(f"{' '.join(command)} failed:\n{errors.read()}")
    return seconds, usage.ru_maxrss / 1024


def measure(swarm: Swarm, directory: str, results: Results) -> None:
    label = swarm.label

    def deploy(size: int, name: str) -> tuple[float, float]:
        words = f"deploy --detach --resolve-image never -c {size}.yaml {name}"
        cost = stack(swarm, label, directory, words)
        api = swarm.api(1)
        eventually(f"{size} tasks", lambda: len(api.get("/tasks")) == size, every=1)
        stack(swarm, "Docker", directory, "rm " + name)
        eventually("no tasks", lambda: not api.get("/tasks"), every=1)
        return cost

    def add(title: str, goals: list[str], costs: list[tuple[float, float]]) -> None:
        for part, (what, unit) in enumerate((("time", "s"), ("the command's memory", "MB"))):
            small, large = (cost[part] for cost in costs)
            row = f"{title}, {what}: "
            results.add(row + f"{SMALL} services", label, small, unit, "" if part else goals[0])
            results.add(row + f"{LARGE} services", label, large, unit, "" if part else goals[1])
            results.add(row + "growth", label, large / small, "times", GROWTH)

    sizes = (SMALL, LARGE)
    first, _ = deploy(SMALL, "first")
    results.add(f"a new swarm's first `deploy --detach`: {SMALL} services", label, first)
    add("`deploy --detach`", ["as Docker"] * 2, [deploy(n, f"s{n}") for n in sizes])
    add(
        "`config`",
        ["≤ 1.5 s", ""],
        [stack(swarm, label, directory, f"config -c {n}.yaml") for n in sizes],
    )


def run(rounds: int, sides: list[str]) -> Results:
    results = Results("stacks, three managers")
    with tempfile.TemporaryDirectory(prefix="wbs") as directory:
        write_project(directory)
        for number in range(rounds):
            for side in sides:
                say(f"stacks, round {number + 1} of {rounds}: {side}")
                with PEERS[side]() as swarm:
                    measure(swarm, directory, results)
    return results
