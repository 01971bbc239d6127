"""What a large network table costs one node: its first load, and one changed task."""

import os
import subprocess
import tempfile
import zipfile

from machines import NODE, ROOT, CannotRun, say
from report import Results

MAIN = "dev.waggle.agent.app.network.TableBenchmark"
SOURCE = os.path.join(ROOT, "agent-war/src/test/java", MAIN.replace(".", "/") + ".java")
TIMEOUT_SECONDS = 900
# Nodes with 50 tasks each, and the services that those belong to.
SIZES = ((100, 100), (100, 1), (300, 300), (300, 1), (1000, 1000), (1000, 1))
SHOWN = ("first load: agent ms", "first load: programs ms", "first load: dnsmasq ms", "one change: agent ms",
         "one change: programs ms", "one change: dnsmasq ms", "one change: allocated MB",
         "one change: written kB", "heap MB")
# The other machines do not exist. A rule refuses the checks in their place, which counts as an answer.
HOST = """
mkdir -p /run/waggle-networks; mount -t tmpfs none /run/waggle-networks
ip link set lo up; ip link add eth0 up type veth peer name lan; ip link set lan up
ip address add 10.71.0.1/16 dev eth0
nft 'table ip peers { chain out { type filter hook output priority 10; tcp dport 9 reject with tcp reset; }; }'
exec "$@"
"""


def class_path(agent: str) -> str:
    return "%s/WEB-INF/classes:%s/WEB-INF/lib/*" % (agent, agent)


def output(command: list[str]) -> str:
    try:
        done = subprocess.run(command, text=True, capture_output=True, timeout=TIMEOUT_SECONDS)
    except subprocess.TimeoutExpired:
        raise CannotRun("tables: no result after %d s" % TIMEOUT_SECONDS) from None
    if done.returncode != 0:
        raise CannotRun("tables: " + done.stderr.strip()[-2000:])
    return done.stdout


def measure(agent: str, nodes: int, services: int) -> dict[str, float]:
    """All that it starts ends with its PID namespace."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as data:
        printed = output(
            ["unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-ec", HOST, "sh",
             "java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx1g",
             "-cp", class_path(agent), MAIN, data, str(nodes), str(services)])
    return {name: float(value) for name, value in (line.split("\t") for line in printed.splitlines())}


def run(rounds: int) -> Results:
    results = Results("a node's network table")
    with tempfile.TemporaryDirectory() as agent, zipfile.ZipFile(os.path.join(NODE, "agent.war")) as war:
        war.extractall(agent)
        # Run as a source file it would have a class loader of its own, and no access to its package.
        output(["javac", "-proc:none", "-cp", class_path(agent), "-d", agent + "/WEB-INF/classes", SOURCE])
        for nodes, services in SIZES * rounds:
            size = "{:,} nodes, {:,} service{}".format(nodes, services, "s" if services > 1 else "")
            say("tables: " + size)
            values = measure(agent, nodes, services)
            for name in SHOWN:
                what, _, unit = name.rpartition(" ")
                results.add("%s: %s" % (size, what), "Waggle", values[name], unit)
    return results
