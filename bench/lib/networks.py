"""What VIPs and published ports cost beside a plain veth, and how fast they follow their tasks."""

import contextlib
import os
import subprocess
import tempfile
import time

from machines import TOOL, CannotRun, eventually, processor_seconds, say
from report import Results
from swarms import WaggleSwarm
from timeline import epoch

TRAFFIC = os.path.join(os.path.dirname(TOOL), "traffic")
NODES = (1, 2, 3)
CLIENT, SERVER, OUTSIDE = 2, 3, 4
OTHERS = 1000
CHANGES = 10
SECOND = 10 ** 9


def server(name, port, replicas=1, network="app"):
    return {
        "Name": name,
        "TaskTemplate": {
            "ContainerSpec": {"Image": "traffic:latest", "Args": ["traffic", "serve", "80"]},
            "Networks": [{"Target": network}]},
        "Mode": {"Replicated": {"Replicas": replicas}},
        "EndpointSpec": {"Ports": [{"PublishedPort": port, "TargetPort": 80}]},
    }


class Clients:
    """A machine outside the swarm that asks its published ports."""

    def __init__(self, swarm, results):
        self.swarm, self.hosts, self.api, self.results = swarm, swarm.hosts, swarm.api(1), results
        self.hosts.tool("traffic")
        self.hosts.tool("up", str(OUTSIDE), "--bare")
        self.outside = "/run/netns/" + self.hosts.name(OUTSIDE)

    def add(self, event, value, unit, goal=""):
        self.results.add(event, self.swarm.label, value, unit, goal)

    def targets(self, port, hosts=NODES):
        return ["%s:%d" % (self.hosts.address(host), port) for host in hosts]

    def until_answered(self, port):
        def answered():
            lines = traffic(self.outside, "ask", "10", *self.targets(port)).splitlines()
            return not any(line.split("\t")[2] for line in lines)
        eventually("port %d answers" % port, answered, every=0.5)

    @contextlib.contextmanager
    def load(self, port, pause=0.03):
        """Gives a list that afterwards has each request: begin, target, error and answer."""
        requests = []
        with tempfile.TemporaryFile("a+") as out:
            with subprocess.Popen(
                    ["nsenter", "--net=" + self.outside, TRAFFIC, "load", str(pause), *self.targets(port)],
                    stdin=subprocess.PIPE, stdout=out):
                yield requests
                time.sleep(0.2)
            out.seek(0)
            requests.extend(line.split("\t") for line in out)


class Bench(Clients):
    """A manager, two workers and a machine outside. A task on one worker asks one on the other."""

    def __init__(self, swarm, results):
        super().__init__(swarm, results)
        self.hosts.start(SERVER, [TRAFFIC, "serve", "80"], {}, os.devnull)
        self.api.call("DELETE", "/networks/ingress")  # each service with a port takes an address there
        self.api.post("/networks/create", {
            "Name": "ingress", "Driver": "overlay", "Ingress": True,
            "IPAM": {"Config": [{"Subnet": "10.201.0.0/20"}]}})
        self.api.post("/networks/create", {
            "Name": "app", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": "10.200.0.0/20"}]}})
        self.start("server", 8080, SERVER)
        self.client = "/proc/%d/ns/net" % self.start("client", 8081, CLIENT)["Pid"]
        self.until_answered(8080)

    def start(self, name, port, host, network="app"):
        """Starts a service of one task on that host; returns the state of its container."""
        spec = server(name, port, network=network)
        spec["TaskTemplate"]["Placement"] = {"Constraints": ["node.hostname==" + self.hosts.name(host)]}
        self.api.post("/services/create", spec)
        try:
            eventually(name + " runs", lambda: self.swarm.running(1, name), every=0.2)
        except CannotRun as e:
            raise CannotRun("%s: %s" % (e, [t["Status"] for t in self.api.get("/tasks", service=name)])) from e
        engine = self.swarm.engine(host)
        found = engine.get("/containers/json", label="com.docker.swarm.service.name=" + name)
        return engine.get("/containers/%s/json" % found[0]["Id"])["State"]

    def update(self, name, spec):
        version = self.api.get("/services/" + name)["Version"]["Index"]
        self.api.post("/services/%s/update?version=%d" % (name, version), spec)

    def vip(self, name, subnet):
        vips = self.api.get("/services/" + name)["Endpoint"]["VirtualIPs"]
        return next(v["Addr"].split("/")[0] for v in vips if v["Addr"].startswith(subnet)) + ":80"

    def encryption(self, rounds):
        """The same two machines, on a plain and on an encrypted network in turn."""
        self.api.post("/networks/create", {
            "Name": "sealed", "Driver": "overlay", "Options": {"encrypted": ""},
            "IPAM": {"Config": [{"Subnet": "10.202.0.0/24"}]}})
        self.start("sealed-server", 8084, SERVER, "sealed")
        client = "/proc/%d/ns/net" % self.start("sealed-client", 8085, CLIENT, "sealed")["Pid"]
        plain, sealed = self.vip("server", "10.200."), self.vip("sealed-server", "10.202.")
        eventually("the tunnel works", lambda: not traffic(client, "ask", "1", sealed).split("\t")[2], every=0.5)
        kind = "kernel" if os.path.exists("/sys/module/wireguard") else "wireguard-go"
        for _ in range(rounds):
            rate, setup = costs(self.client, plain)
            its_rate, its_setup = costs(client, sealed)
            self.add("plain overlay: throughput", rate * 8 / 1e6, "Mbit/s")
            self.add("plain overlay: set-up", setup * 1e6, "µs")
            self.add("encrypted (%s): time for a byte" % kind, rate / its_rate, "times")
            self.add("encrypted (%s): set-up" % kind, its_setup / setup, "times")

    def ways(self, prefix):
        rate, setup = costs(self.outside, *self.targets(80, [SERVER]))
        self.add(prefix + "plain veth: throughput", rate * 8 / 1e6, "Mbit/s")
        self.add(prefix + "plain veth: set-up", setup * 1e6, "µs")
        for way, namespace, target in (
                ("VIP, task on another node", self.client, self.vip("server", "10.200.")),
                ("port, task on that node", self.outside, *self.targets(8080, [SERVER])),
                ("port, task on another node", self.outside, *self.targets(8080, [CLIENT]))):
            its_rate, its_setup = costs(namespace, target)
            self.add(prefix + way + ": time for a byte", rate / its_rate, "times", "≤ 1.5 times")
            self.add(prefix + way + ": set-up", its_setup / setup, "times", "≤ 2.5 times")

    def first_answer(self, prefix, port):
        name = "fresh%d" % port
        with self.load(port) as requests:
            started = self.start(name, port, SERVER)["StartedAt"]
            self.until_answered(port)
        began = epoch(started)
        last = max(min(float(at) for at, to, error, _ in requests if to == target and not error)
                   for target in self.targets(port))
        self.add(prefix + "container runs → answers on all nodes", last - began, "s", "≤ 1 s")

    def rolling_updates(self, rounds):
        spec = server("rolling", 8082, len(NODES))
        spec["TaskTemplate"]["ContainerSpec"]["Healthcheck"] = {
            "Test": ["CMD-SHELL", "nc 127.0.0.1 80 -e true"], "Interval": SECOND}
        spec["UpdateConfig"] = {"Parallelism": 1, "Monitor": SECOND}

        def replaced(number):
            return [number] * len(NODES) == [
                task["Spec"].get("ForceUpdate", 0) for task in self.api.get("/tasks", service="rolling")
                if task["Status"]["State"] == "running"]

        self.api.post("/services/create", spec)
        eventually("all tasks run", lambda: replaced(0), every=0.5)
        self.until_answered(8082)
        for number in range(1, rounds + 1):
            spec["TaskTemplate"]["ForceUpdate"] = number
            with self.load(8082) as requests:
                self.update("rolling", spec)
                eventually("the update is done", lambda: replaced(number), every=0.5)
            self.add("requests in a rolling update", len(requests), "")
            self.add("… lost", sum(1 for _, _, error, _ in requests if error), "", "0")
        self.api.call("DELETE", "/services/rolling")

    def fill(self):
        """The others have a name, VIPs and a port each, but no task: no machine runs so many."""
        for number in range(OTHERS):
            self.api.post("/services/create", server("other%d" % number, 10000 + number, 0))
        self.start("last", 8083, SERVER)
        self.until_answered(8083)

    def change(self, prefix, first_port):
        """Processor time of a worker and the programs that it runs, beyond what it uses idle."""
        def work(step):
            before = processor_seconds(self.swarm.manager_pid(CLIENT), children=True)
            began = time.monotonic()
            for number in range(CHANGES):
                step(number)
                time.sleep(max(0, began + number + 1 - time.monotonic()))
            return (processor_seconds(self.swarm.manager_pid(CLIENT), children=True) - before) / CHANGES

        idle = work(lambda _: None)
        busy = work(lambda number: self.update("other0", server("other0", first_port + number, 0)))
        self.add(prefix + "a node's CPU time in an idle second", idle * 1000, "ms")
        self.add(prefix + "a node's CPU time for one changed service", (busy - idle) * 1000, "ms", "≤ 100 ms")


def traffic(namespace, *arguments):
    done = subprocess.run(
        ["nsenter", "--net=" + namespace, TRAFFIC, *arguments], text=True, capture_output=True)
    if done.returncode != 0:
        raise CannotRun("traffic %s: %s" % (" ".join(arguments), done.stderr.strip().rpartition("\n")[2]))
    return done.stdout


def costs(namespace, target):
    """Bytes a second of one connection, and seconds to set one up."""
    return (float(traffic(namespace, "bulk", "1.5", target)),
            float(traffic(namespace, "connect", "1000", target)))


def run_encryption(rounds):
    results = Results("an encrypted overlay beside a plain one")
    with WaggleSwarm(len(NODES), 1) as swarm:
        Bench(swarm, results).encryption(rounds)
    return results


def run(rounds):
    results = Results("networks of three nodes")
    with WaggleSwarm(len(NODES), 1) as swarm:
        bench = Bench(swarm, results)
        say("networks: few services")
        for number in range(rounds):
            bench.ways("")
            bench.first_answer("", 8100 + number)
        bench.rolling_updates(rounds)
        prefix = "{:,} services: ".format(OTHERS)
        say("networks: %d more services" % OTHERS)
        bench.fill()
        for number in range(rounds):
            bench.ways(prefix)
            bench.change(prefix, 20000 + number * CHANGES)
            bench.first_answer(prefix, 9100 + number)
    return results
