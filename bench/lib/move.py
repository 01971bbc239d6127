"""`waggle volume move` between two workers, beside `tar | ssh tar` and a sync."""

import os
import shutil
import time

import builds
from machines import CannotRun, eventually, resident_megabytes, say
from report import Results
from swarms import WaggleSwarm

SOURCE, TARGET = 2, 3
LARGE = "head -c 2G /dev/urandom | split -b 256M"
SMALL = "head -c 400000K /dev/urandom | split -b 4K -a 4"
GIGABIT = "tc qdisc add dev eth0 root tbf rate 1gbit burst 1m latency 20ms"

# What each case runs in the source's volume. The link stays slow, so that case is the last.
CASES = {"2 GB": LARGE, "100,000 files of 4 KB": SMALL, "2 GB at 1 Gbit/s": f"{LARGE}; {GIGABIT}"}


def shell(swarm: WaggleSwarm, host: int, script: str) -> str:
    return swarm.hosts.tool("run", swarm.hosts.name(host), "sh", "-ec", script)


def start_sshd(swarm: WaggleSwarm) -> str:
    """Returns the command that logs in at the target. The server ends with its host."""
    sshd, key, address = shutil.which("sshd"), f"{swarm.directory}/key", swarm.hosts.address(TARGET)
    if not sshd:
        raise CannotRun("install openssh-server")
    script = f"""mkdir -p /run/sshd; ssh-keygen -q -t ed25519 -N '' -f {key}
        echo "{address} $(cat {key}.pub)" >{key}.known
        {sshd} -f /dev/null -h {key} -o AuthorizedKeysFile={key}.pub -o StrictModes=no \\
            -o PidFile=none -o ListenAddress={address}"""
    shell(swarm, TARGET, script)
    return f"ssh -F none -i {key} -o BatchMode=yes -o UserKnownHostsFile={key}.known {address}"


def pinned_volume(swarm: WaggleSwarm, name: str, fill: str) -> str:
    """Returns the directory of a volume that a running service mounts."""
    directory = swarm.engine(SOURCE).post("/volumes/create", {"Name": name})["Mountpoint"]
    shell(swarm, SOURCE, f"cd {directory}; {fill}; sync -f .")
    mounts = [{"Type": "volume", "Source": name, "Target": "/data"}]
    container = dict(Image="busybox", Args=["sleep", "9999"], StopSignal="SIGKILL", Mounts=mounts)
    task = {"ContainerSpec": container}
    labels = {"dev.waggle.volumes": "pinned"}
    update = {"Monitor": 1_000_000}  # or the command would watch the new task for 5 s
    spec = {"Name": name, "Labels": labels, "TaskTemplate": task, "UpdateConfig": update}
    service = swarm.api(1).post("/services/create", spec)["ID"]
    eventually("the service runs", lambda: swarm.running(1, service))
    return directory


def measure(swarm: WaggleSwarm, results: Results) -> None:
    ssh = start_sshd(swarm)
    environment = dict(swarm.build.environment(), DOCKER_HOST="unix://" + swarm.socket(1))
    for number, (case, fill) in enumerate(CASES.items()):
        name = f"data{number}"
        directory = pinned_volume(swarm, name, fill)
        copy = os.path.join("/srv", name)
        unpack = f"mkdir {copy} && tar -xC {copy} && sync -f {copy}"
        began = time.monotonic()
        shell(swarm, SOURCE, f"tar -cC {directory} . | {ssh} '{unpack}'")
        by_hand = time.monotonic() - began
        command = (swarm.build.script, "volume", "move", "-y", name, swarm.hosts.name(TARGET))
        began = time.monotonic()
        builds.run(*command, environment=environment)
        moved = time.monotonic() - began
        results.add(f"{case}: tar through ssh", swarm.label, by_hand)
        results.add(f"{case}: the command, until the service runs", swarm.label, moved)
        results.add(f"{case}: ratio", swarm.label, moved / by_hand, unit="times", goal="≤ 2")
    largest = max(resident_megabytes(swarm.manager_pid(host)) for host in (1, SOURCE, TARGET))
    results.add("the largest node afterwards", swarm.label, largest, unit="MB")


def run(rounds: int) -> Results:
    results = Results("a volume moves between two workers", (WaggleSwarm.label,))
    for number in range(rounds):
        say(f"move, round {number + 1} of {rounds}")
        with WaggleSwarm(managers=1) as swarm:
            measure(swarm, results)
    return results
