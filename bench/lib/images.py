"""From a project's sources to its answers: `build` in a Compose file, against a registry.

Docker's side runs `docker build`, `push` and `stack deploy`, with a registry on the manager.
The service is global and has a host port, because Docker's mesh needs IPVS.
"""

import json
import os
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

import builds
from machines import CannotRun, eventually, resident_megabytes, say
from registry import ADDRESS, REPOSITORY
from report import Results
from swarms import PEERS, Swarm, WaggleSwarm

CASES = ("changed-line", "large-image")
MANAGER, WORKERS = 1, (2, 3)
NODES = (MANAGER, *WORKERS)
LIBRARIES_MB, CODE_MB, LARGE_MB = 70, 1, 1000
CHANGES = 3

DOCKERFILE = """\
FROM libraries
COPY app /app
CMD trap exit TERM; httpd -f -h /app & wait
"""
SERVICE = {
    "ports": [{"target": 80, "published": 80, "mode": "host"}],
    "deploy": {"mode": "global"},
}


def write_random(file: Path, megabytes: int) -> None:
    """Nothing compresses it, so both sides send the same layers."""
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("wb") as out:
        out.writelines(os.urandom(10**6) for _ in range(megabytes))


class Bench:
    def __init__(self, swarm: Swarm, results: Results, directory: Path) -> None:
        self.swarm, self.hosts, self.results = swarm, swarm.hosts, results
        self.directory = directory
        self.project = directory / "shop"
        self.compose = self.project / "compose.yaml"
        self.version = 0
        if isinstance(swarm, WaggleSwarm):
            source = {"build": "."}
        else:
            source = {"image": REPOSITORY}
            self.start_registry()
        write_random(self.project / "app/code", CODE_MB)
        (self.project / "Dockerfile").write_text(DOCKERFILE)
        self.compose.write_text(json.dumps({"services": {"web": {**source, **SERVICE}}}))

    def add(self, event: str, value: float, unit: str = "s", goal: str = "") -> None:
        say(f"{event}: {value:.1f} {unit}")
        self.results.add(event, self.swarm.label, value, unit, goal)

    def docker(self, *words: str) -> str:
        return builds.run("docker", "-H", "unix://" + self.hosts.engine(MANAGER), *words)

    def start_registry(self) -> None:
        """The workers reach it through their loopback, where an engine asks for no TLS."""
        address, port = ADDRESS
        storage = {"filesystem": {"rootdirectory": str(self.directory / "registry")}}
        settings = self.directory / "registry.yaml"
        settings.write_text(
            json.dumps({"version": "0.1", "storage": storage, "http": {"addr": f":{port}"}})
        )
        self.hosts.start(MANAGER, ["docker-registry", "serve", str(settings)], None, os.devnull)
        manager = self.hosts.address(MANAGER)
        forward = f"""
            echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet
            iptables -t nat -I OUTPUT -d {address} -p tcp --dport {port} -j DNAT --to {manager}
            iptables -t nat -I POSTROUTING -s {address} -o eth0 -j MASQUERADE"""
        for host in WORKERS:
            self.hosts.tool("run", self.hosts.name(host), "sh", "-ec", forward)
        eventually("the registry answers", lambda: self.get(f"{manager}:{port}/v2/"))

    def get(self, url: str) -> str:
        network = "--net=/run/netns/" + self.hosts.name(MANAGER)
        wget = ["timeout", "1", "busybox", "wget", "-Y", "off", "-qO-", "http://" + url]
        return subprocess.run(["nsenter", network, *wget], text=True, capture_output=True).stdout

    def build_base(self, megabytes: int) -> None:
        base = self.directory / "base"
        write_random(base / "libraries", megabytes)
        (base / "Dockerfile").write_text("FROM busybox\nCOPY libraries /\n")
        self.docker("build", "-t", "libraries", str(base))
        shutil.rmtree(base)
        os.sync()  # or the first fsync under the clock would pay for this

    def deploy(self) -> None:
        words = ("stack", "deploy", "--detach", "-c", str(self.compose), "shop")
        if isinstance(self.swarm, WaggleSwarm):
            build = self.swarm.build
            host = {"DOCKER_HOST": "unix://" + self.swarm.socket(MANAGER)}
            builds.run(build.script, *words, "--yes", environment=build.environment() | host)
        else:
            self.docker("build", "-t", REPOSITORY, str(self.project))
            self.docker("push", REPOSITORY)
            self.docker(*words)

    def release(self) -> tuple[float, float, float]:
        """Changes a line. The seconds until the command ends, one node answers, and all do."""
        self.version += 1
        line = f"version {self.version}"
        (self.project / "app/index.html").write_text(line)
        began = time.monotonic()
        self.deploy()
        ended = time.monotonic() - began
        answered: dict[int, float] = {}

        def all_answer() -> bool:
            for host in NODES:
                if host not in answered and self.get(self.hosts.address(host)) == line:
                    answered[host] = time.monotonic() - began
            return len(answered) == len(NODES)

        eventually("all nodes answer " + line, all_answer, 600, 0.1)
        return ended, min(answered.values()), max(answered.values())

    def until_updated(self) -> None:
        def updated() -> bool:
            status = self.swarm.api(MANAGER).get("/services/shop_web").get("UpdateStatus", {})
            return status.get("State", "completed") == "completed"

        eventually("the update is completed", updated, every=0.5)

    def received(self) -> float:
        """The bytes that a worker's network card has received, on average."""
        tables = (Path(f"/proc/{self.hosts.engine_pid(host)}/net/dev") for host in WORKERS)
        counts = [int(table.read_text().partition(" eth0:")[2].split()[0]) for table in tables]
        return sum(counts) / len(counts)

    def first(self) -> None:
        self.build_base(LIBRARIES_MB)
        before = self.received()
        self.add("first deploy → all nodes answer", self.release()[-1])
        self.add("first deploy: a worker receives", (self.received() - before) / 1e6, "MB")

    def changed_line(self) -> None:
        before = self.received()
        ended, first, last = self.release()
        self.add("one changed line → the command ends", ended)
        self.add("one changed line → the first new answer", first, goal="≤ Docker's")
        self.add("one changed line → all nodes answer", last, goal="≤ Docker's")
        kilobytes = (self.received() - before) / 1e3
        self.add("one changed line: a worker receives", kilobytes, "kB", f"its layer, {CODE_MB} MB")
        self.until_updated()

    def unchanged(self) -> None:
        before = self.swarm.containers(NODES)
        began = time.monotonic()
        self.deploy()
        self.add("unchanged → the command ends", time.monotonic() - began)
        time.sleep(3)  # an update would have begun
        self.until_updated()
        self.add("unchanged: restarted tasks", len(before - self.swarm.containers(NODES)), "", "0")

    def large(self) -> None:
        self.build_base(LARGE_MB)
        since = int(time.time())
        self.add("an image of 1 GB → all nodes answer", self.release()[-1])
        self.add("an image of 1 GB: nodes that went Down", self.gone_down(since), "", "0")
        memory = max(resident_megabytes(self.swarm.manager_pid(host)) for host in NODES)
        self.add("an image of 1 GB: a node's resident memory afterwards", memory, "MB")

    def gone_down(self, since: int) -> int:
        """By the events: polling would miss a node that is back at once."""
        target = f"/events?since={since}&until={time.time():.9f}"
        with self.swarm.api(MANAGER).stream(target) as lines:
            actors = [json.loads(line)["Actor"] for line in lines]
        return len({a["ID"] for a in actors if a["Attributes"].get("state.new") == "down"})


def run(rounds: int, sides: list[str], cases: list[str]) -> Results:
    if "docker" in sides and not shutil.which("docker-registry"):
        raise CannotRun("not on the PATH: docker-registry (Debian: docker-registry)")
    results = Results("build")
    for number in range(rounds):
        for side in sides:
            say(f"build, {side}, round {number + 1} of {rounds}")
            with tempfile.TemporaryDirectory() as directory, PEERS[side](len(NODES), 1) as swarm:
                bench = Bench(swarm, results, Path(directory))
                bench.first()
                if "changed-line" in cases:
                    for _ in range(CHANGES):
                        bench.changed_line()
                    bench.unchanged()
                if "large-image" in cases:
                    bench.large()
    return results
