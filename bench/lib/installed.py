"""The start of a node from an unpacked archive, beside that of the same build in the checkout."""

import glob
import os
import shutil
import tempfile
import time

import builds
from machines import ROOT, CannotRun, eventually, say
from report import Results
from swarms import WaggleSwarm

ARCHIVES = os.path.join(ROOT, "target", "dist", "waggle-[0-9]*.tar.gz")
EVENT = "start of a member → first answer to `docker node ls`, "


def _restart(swarm: WaggleSwarm, build: builds.Build) -> float:
    swarm.kill_manager(1)
    time.sleep(1)
    swarm.build = build
    began = time.monotonic()
    swarm.launch(1)
    eventually("an answer to /nodes", lambda: swarm.api(1).answers("/nodes"), every=0.01)
    return time.monotonic() - began


def can_run() -> bool:
    return bool(glob.glob(ARCHIVES)) and not os.environ.get("WAGGLE_HOME")


def run(rounds: int) -> Results:
    if not can_run():
        raise CannotRun("installed: run make dist first, and do not set WAGGLE_HOME")
    results = Results("an installed node")
    directory = tempfile.mkdtemp(prefix="wbi.")
    unpacked = builds.Build(os.path.join(directory, "lib"))
    classes = None
    try:
        newest = max(glob.glob(ARCHIVES), key=os.path.getmtime)
        builds.run("tar", "-xf", newest, "-C", directory, "--strip-components=1")
        classes = builds.run(unpacked.script, "prepare").split()[-1]
        with WaggleSwarm(1) as swarm:
            for number in range(rounds):
                say("installed, round %d of %d" % (number + 1, rounds))
                checkout, installed = _restart(swarm, WaggleSwarm.build), _restart(swarm, unpacked)
                results.add(EVENT + "from the checkout", "Waggle", checkout)
                results.add(EVENT + "installed", "Waggle", installed, "s", "no slower")
    finally:
        shutil.rmtree(directory, ignore_errors=True)
        if classes:
            os.remove(classes)
    return results
