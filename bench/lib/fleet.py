"""Three real managers and up to 1,000 played agents, with 50 tasks each on one shared network."""

import contextlib
import glob
import json
import os
import re
import statistics
import subprocess
import tempfile
import time
import zipfile
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Callable, Iterator

from api import Refused, service
from machines import NODE, ROOT, CannotRun, eventually, processor_seconds, say
from report import Results
from swarms import WaggleSwarm

SIZES = (100, 300, 1000)
TASKS_PER_NODE = 50
IDLE_SECONDS = 30  # usage is summed once in this time
CHANGES = 7
FAILURES = 5
PATIENCE = 600
PROGRESS_SECONDS = 15
PROGRESS = ("InSession", "Sessions", "Assigned", "Started", "MinServing")
HOST = 4  # of the played agents
ADDRESSES = "10.200.0.0/16"
SOURCES = os.path.join(ROOT, "integration-tests", "src", "test", "java", "dev", "waggle", "fleet")

Count = dict[str, int]


def tool(name: str) -> str:
    return os.path.join(os.environ["JAVA_HOME"], "bin", name) if os.environ.get("JAVA_HOME") else name


def compile_agents(directory: str) -> str:
    """The class path of the played agents, which are compiled against the node that is measured."""
    for name in ("manager.war", "agent.war"):
        with zipfile.ZipFile(os.path.join(NODE, name)) as war:
            war.extractall(directory, [entry for entry in war.namelist() if entry.startswith("WEB-INF/")])
    classes = os.path.join(directory, "WEB-INF", "classes")
    path = os.pathsep.join(
        [classes, os.path.join(NODE, "lib", "up.jar"), *glob.glob(os.path.join(directory, "WEB-INF", "lib", "*.jar"))])
    done = subprocess.run(
        [tool("javac"), "-proc:none", "-nowarn", "-cp", path, "-d", classes,
         *glob.glob(os.path.join(SOURCES, "*.java"))], text=True, capture_output=True)
    if done.returncode != 0:
        raise CannotRun("the played agents do not compile:\n" + done.stderr)
    return path


class Managers(WaggleSwarm):
    """Three that take no task, and a fourth host to which the played nodes' addresses are routed."""

    # Their agents get the table, but program no kernel: that cost is not the managers'.
    wrapper = ("setpriv", "--bounding-set=-net_admin", "--inh-caps=-net_admin")

    def __init__(self, heartbeat: int) -> None:
        super().__init__(3)
        self.heartbeat = heartbeat

    def __enter__(self) -> "Managers":
        try:
            self.hosts.down()
            self.hosts.tool("up", str(HOST), "--bare")
            self.on(HOST, "ip", "route", "add", "local", ADDRESSES, "dev", "lo")
            for host in self.managers:
                self.on(host, "ip", "route", "add", ADDRESSES, "via", self.hosts.address(HOST))
                self.launch(host)
            for host in self.managers:
                self.until_up(host, PATIENCE)
            self._form()
            self._prepare()
        except BaseException:
            self.close()
            raise
        return self

    def options(self, host: int) -> list[str]:
        return ["--runtime", "process", "--heap", "2g"]

    def on(self, host: int, *command: str) -> None:
        self.hosts.tool("run", self.hosts.name(host), *command)

    def _prepare(self) -> None:
        api = self.api(1)
        for node in api.get("/nodes"):
            def drained(identity: str = node["ID"]) -> bool:
                found = api.get("/nodes/" + identity)
                with contextlib.suppress(Refused):
                    api.post("/nodes/%s/update?version=%d" % (identity, found["Version"]["Index"]),
                             dict(found["Spec"], Availability="drain"))
                return found["Spec"]["Availability"] == "drain"
            eventually("a manager is drained", drained)
        found = api.get("/swarm")
        api.post("/swarm/update?version=%d" % found["Version"]["Index"],
                 dict(found["Spec"], Dispatcher={"HeartbeatPeriod": self.heartbeat * 10**9}))
        api.call("DELETE", "/networks/ingress")
        for name, subnet, more in (("ingress", "10.96.0.0/15", {"Ingress": True}), ("shared", "10.128.0.0/15", {})):
            api.post("/networks/create", {
                "Name": name, "Driver": "overlay", "IPAM": {"Config": [{"Subnet": subnet}]}, **more})

    def leader(self) -> int:
        """Without a list of a thousand nodes."""
        def found() -> int | None:
            for host in self.managers:
                with contextlib.suppress(Refused):
                    for node in self.api(host, 5).get("/nodes", role="manager"):
                        if node["ManagerStatus"].get("Leader"):
                            return self._host_of(node)
            return None
        return eventually("a leader", found)

    def sees_other_leader(self, host: int, former: int) -> bool:
        """By its own knowledge, which needs no entry of the new term."""
        with contextlib.suppress(Refused):
            return any(node["ManagerStatus"].get("Leader") and self._host_of(node) != former
                       for node in self.api(host).get("/nodes", stale=True, role="manager"))
        return False

    def terms_begun(self) -> int:
        """A manager logs this when the first entry of its term is applied."""
        return sum(Path(self.directory, str(host), "out").read_bytes().count(b"leads in term")
                   for host in self.managers)

    def heap_megabytes(self, host: int) -> float:
        """What is in use after a full collection."""
        def jcmd(command: str) -> str:
            return subprocess.run(
                [tool("jcmd"), str(self.manager_pid(host)), command], text=True, capture_output=True).stdout
        jcmd("GC.run")
        used = re.findall(r"total (?:reserved \d+K, committed )?\d+K, used (\d+)K", jcmd("GC.heap_info"))
        return sum(map(int, used)) / 1024


class Agents:
    """The process of the played agents; dev.waggle.fleet.Fleet says what it counts."""

    def __init__(self, swarm: Managers, class_path: str, usage: bool) -> None:
        self.swarm = swarm
        self.alive: list[str] = []
        self.process = subprocess.Popen(
            ["nsenter", "--net=/run/netns/" + swarm.hosts.name(HOST), tool("java"), "-XX:+UseSerialGC",
             "-XX:TieredStopAtLevel=1", "-Xms512m", "-Xmx2g", "-Dio.netty.leakDetection.level=disabled", "-cp", class_path,
             "-Dwaggle.fleet.usage=%s" % usage, "dev.waggle.fleet.Fleet", os.path.join(NODE, "lib")],
            start_new_session=True, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()

    def ask(self, *words: str) -> Count:
        assert self.process.stdin and self.process.stdout
        print(*words, file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        if not line:
            raise CannotRun("the played agents have exited")
        count = json.loads(line)
        if count.get("Failures"):
            raise CannotRun(count["Failures"][0])
        return count

    def join(self, size: int) -> None:
        self.alive = ["10.200.%d.%d" % (number // 250, number % 250 + 1) for number in range(size)]
        token = self.swarm.api(1).get("/swarm")["JoinTokens"]["Worker"]
        self.ask("join", self.swarm.hosts.address(self.swarm.leader()) + ":2377", token, *self.alive)

    def power_off(self, count: int) -> None:
        """Their kernels fall silent, too."""
        dead, self.alive = self.alive[:count], self.alive[count:]
        for chain, side in (("INPUT", "--dst-range"), ("OUTPUT", "--src-range")):
            self.swarm.on(HOST, "iptables", "-A", chain, "-m", "iprange", side, dead[0] + "-" + dead[-1], "-j", "DROP")
        self.ask("die", *dead)

    def until(self, what: str, holds: Callable[[Count], bool], every: float = 0.1) -> Count:
        said = time.monotonic()

        def reached() -> Count | None:
            nonlocal said
            count = self.ask("count")
            if time.monotonic() - said >= PROGRESS_SECONDS:
                said = time.monotonic()
                say("waiting until %s: %s" % (what, ", ".join("%s %d" % (key, count[key]) for key in PROGRESS)))
            return count if holds(count) else None
        try:
            return eventually(what, reached, PATIENCE, every)
        except CannotRun as e:
            raise CannotRun("%s; the agents count %s" % (e, self.ask("count"))) from None

    def until_all_are_back(self, before: Count) -> None:
        self.until("all agents are back", lambda c: c["InSession"] == c["Alive"] <= c["Sessions"] - before["Sessions"])

    def until_all_have(self, serving: int, every: float = 0.1) -> Count:
        return self.until(
            "%d tasks serve in all nodes' tables" % serving,
            lambda c: (c["InSession"], c["MinServing"], c["MaxServing"]) == (len(self.alive), serving, serving),
            every)


class Round:
    """One swarm of one size, taken through all events."""

    def __init__(self, size: int, agents: Agents, results: Results, services: int, policies: bool) -> None:
        self.services = services
        self.policies = policies
        self.size = size
        self.column = "{:,} nodes".format(size)
        self.tasks = size * TASKS_PER_NODE
        self.agents = agents
        self.swarm = agents.swarm
        self.results = results
        self.leader = self.swarm.leader()
        self.began = time.monotonic()
        self.idle_share = 0.0

    def add(self, event: str, value: float, unit: str = "s", goal: str = "") -> None:
        say("fleet of %d: %s: %.2f %s" % (self.size, event, value, unit))
        self.results.add(event, self.column, value, unit, goal)

    def seconds(self) -> float:
        return time.monotonic() - self.began

    def cpu(self, host: int) -> float:
        return processor_seconds(self.swarm.manager_pid(host))

    @contextlib.contextmanager
    def event(self, name: str) -> Iterator[None]:
        """Starts the clock, and adds what the event has cost the manager that leads at its end."""
        cpu = {host: self.cpu(host) for host in self.swarm.managers}
        played = processor_seconds(self.agents.process.pid)
        sent = self.agents.ask("count")["Bytes"]
        self.began = time.monotonic()
        yield
        self.add("%s: the leader's CPU time" % name, self.cpu(self.leader) - cpu[self.leader])
        self.add("%s: the played agents' CPU time" % name, processor_seconds(self.agents.process.pid) - played)
        self.add("%s: sent to each node" % name, (self.agents.ask("count")["Bytes"] - sent) / self.size / 1000, "kB",
                 "≤ 2 MB" if name == "deploy" else "")

    def create(self, name: str, replicas: int, port: int) -> str:
        spec = service(name, replicas)
        spec["TaskTemplate"]["Networks"] = [{"Target": "shared"}]
        spec["TaskTemplate"]["RestartPolicy"] = {"Delay": 10**6}
        if self.policies and replicas:
            spec["Labels"] = {"dev.waggle.rebalance": "auto"}
            if replicas <= 500:  # autoscaling takes 1,000 at most
                spec["TaskTemplate"]["Resources"] = {"Limits": {"NanoCPUs": 8 * 10**9}}
                spec["Labels"] |= {"dev.waggle.autoscale": "%d-%d" % (replicas, 2 * replicas),
                                   "dev.waggle.autoscale.cpu": "70%"}
        spec["EndpointSpec"] = {"Ports": [{"Protocol": "tcp", "TargetPort": 80, "PublishedPort": port}]}
        try:
            return self.swarm.api(self.leader).post("/services/create", spec)["ID"]
        except Refused as e:
            if "deadline exceeded" not in str(e):
                raise
            return name  # its tasks are still being written

    def down(self) -> int:
        workers = self.swarm.api(self.leader).get("/nodes", role="worker")
        return sum(node["Status"]["State"] == "down" for node in workers)

    def join(self) -> None:
        with self.event("join"):
            self.agents.join(self.size)
            self.agents.until_all_have(0)
            self.add("join: all nodes have a session and the table", self.seconds())

    def deploy(self) -> None:
        with self.event("deploy"):
            for number in range(self.services):
                self.create("web%d" % number, len(range(number, self.tasks, self.services)), 9000 + number)
            self.agents.until("all tasks are placed", lambda c: c["Assigned"] >= self.tasks)
            self.add("deploy: tasks placed, written and sent", self.tasks / self.seconds(), "a second", "≥ 375")
            self.agents.until("all tasks run", lambda c: c["Started"] >= self.tasks)
            self.add("deploy: all are reported running", self.seconds())
            self.agents.until_all_have(self.tasks)
            self.add("deploy: all nodes balance to all", self.seconds())

    def idle(self) -> None:
        time.sleep(5)  # the compiler and the history catch up
        cpu, self.began = self.cpu(self.leader), time.monotonic()
        time.sleep(IDLE_SECONDS)
        self.idle_share = (self.cpu(self.leader) - cpu) / self.seconds()
        self.add("idle: the leader's CPU", 100 * self.idle_share, "% of a core", "≤ 16 %")

    def change(self) -> None:
        small = self.create("small", 0, 8081)
        time.sleep(1)
        took, cost = [], []
        for replicas in range(1, CHANGES + 1):
            cpu, self.began = self.cpu(self.leader), time.monotonic()
            self.swarm.scale(self.leader, small, replicas)
            self.agents.until_all_have(self.tasks + replicas, every=0.02)
            took.append(self.seconds())
            time.sleep(1)  # the nodes confirm it
            cost.append(max(0.0, self.cpu(self.leader) - cpu - self.idle_share * self.seconds()))
        self.tasks += CHANGES
        self.add("one more task: it serves in all nodes' tables", statistics.median(took))
        self.add("one more task: the leader's CPU time, beyond idle", 1000 * statistics.median(cost), "ms")
        self.add("the leader's heap", self.swarm.heap_megabytes(self.leader), "MB")

    def fail_tasks(self) -> None:
        took: dict[str, list[float]] = {"small": [], "large": []}
        cost: dict[str, list[float]] = {"small": [], "large": []}
        for slot in range(1, FAILURES + 1):
            for size, name in (("small", "small"), ("large", "web0")):
                task = self.swarm.api(self.leader).get("/tasks", name="%s.%d." % (name, slot))[0]["ID"]
                cpu, self.began = self.cpu(self.leader), time.monotonic()
                started = self.agents.ask("fail", task)["Started"]
                self.agents.until("its successor runs", lambda c: c["Started"] > started, every=0.02)
                self.agents.until_all_have(self.tasks, every=0.02)
                took[size].append(self.seconds())
                time.sleep(1)  # the nodes confirm it
                cost[size].append(max(0.0, self.cpu(self.leader) - cpu - self.idle_share * self.seconds()))
        for size in took:
            event = "one failed task of a %s service: " % size
            self.add(event + "its successor serves", statistics.median(took[size]), "s",
                     "twice a small one's" if size == "large" else "")
            self.add(event + "the leader's CPU time, beyond idle", 1000 * statistics.median(cost[size]), "ms")

    def lose_nodes(self) -> None:
        dying = self.size // 10
        before = self.agents.until_all_have(self.tasks)
        with self.event("a tenth dies"):
            self.agents.power_off(dying)
            self.agents.until("their tasks run elsewhere", lambda c: c["Running"] >= self.tasks, every=0.5)
            self.add("a tenth dies: their tasks run elsewhere", self.seconds(), "s", "≤ 30 s")
            after = self.agents.until_all_have(self.tasks)
        self.add("a tenth dies: other nodes Down, other tasks stopped",
                 self.down() - dying + after["Stopped"] - before["Stopped"], "", "0")

    def lose_leader(self) -> None:
        down, before = self.down(), self.agents.until_all_have(self.tasks)
        other = self.swarm.others(self.leader)[0]

        def writes() -> bool:
            with contextlib.suppress(Refused):
                return bool(self.swarm.api(other).post(
                    "/configs/create", {"Name": "c%d" % time.monotonic_ns(), "Data": "eA=="}))
            return False

        def when(what: str, holds: Callable[[], bool]) -> float:
            eventually(what, holds, every=0.1)
            return self.seconds()
        terms = self.swarm.terms_begun()
        with self.event("leader killed"), ThreadPoolExecutor() as pool:
            self.swarm.kill_manager(self.leader)
            elected = [pool.submit(when, "an election", partial(self.swarm.sees_other_leader, host, self.leader))
                       for host in self.swarm.others(self.leader)]
            begun = pool.submit(when, "a first entry", lambda: self.swarm.terms_begun() > terms)
            written = when("a write is accepted", writes)
            self.add("leader killed: another is elected", min(one.result() for one in [*elected, begun]))
            self.add("leader killed: its first entry is applied", begun.result())
            self.add("leader killed: next write, after its first round", written, "s", "≤ 3 s")
            self.agents.until_all_are_back(before)
            self.add("leader killed: all agents are back", self.seconds(), "s", "≤ 20 s")
            after = self.agents.until_all_have(self.tasks)
            self.leader = self.swarm.leader()
        self.add("leader killed: workers Down, tasks replaced",
                 self.down() - down + after["Assigned"] - before["Assigned"], "", "0")

    def play(self) -> None:
        for event in (self.join, self.deploy, self.idle, self.change, self.fail_tasks, self.lose_nodes,
                      self.lose_leader):
            try:
                event()
            except (CannotRun, Refused) as e:  # what is measured is kept
                say("fleet of %d: %s" % (self.size, e))
                self.results.add("%s: completed" % event.__name__.replace("_", " "), self.column, None)
                return


def run(rounds: int, sizes: list[int], heartbeat: int, services: int, policies: bool) -> Results:
    results = Results("three managers, %d tasks a node, services: %d, heartbeat period %d s%s" % (
        TASKS_PER_NODE, services, heartbeat, ", policies and usage" if policies else ""),
        ["{:,} nodes".format(n) for n in sizes])
    with tempfile.TemporaryDirectory(prefix="wbf.") as directory:
        class_path = compile_agents(directory)
        for number in range(rounds):
            for size in sizes:
                say("fleet of %d, round %d of %d" % (size, number + 1, rounds))
                with Managers(heartbeat) as swarm, contextlib.closing(Agents(swarm, class_path, policies)) as agents:
                    Round(size, agents, results, services, policies).play()
    return results
