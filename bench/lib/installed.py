"""The start of a node from an unpacked archive, beside that of the same build in the checkout."""

import glob
import os
import shutil
import subprocess
import tempfile
import time

from machines import ROOT, CannotRun, eventually, say
from report import Results
from swarms import WAGGLE, WaggleSwarm

ARCHIVES = os.path.join(ROOT, "target", "dist", "*.tar.gz")
EVENT = "start of a member → first answer to `docker node ls`, "


def _run(*command: str) -> str:
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode != 0:
        raise CannotRun("%s failed:\n%s" % (" ".join(command), done.stdout))
    return done.stdout


def _restart(swarm: WaggleSwarm, script: str) -> float:
    swarm.kill_manager(1)
    time.sleep(1)
    swarm.script = script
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
    script = os.path.join(directory, "bin", "waggle")
    classes = None
    try:
        _run("tar", "-xf", max(glob.glob(ARCHIVES), key=os.path.getmtime), "-C", directory, "--strip-components=1")
        classes = _run(script, "prepare").split()[-1]
        with WaggleSwarm(1) as swarm:
            for number in range(rounds):
                say("installed, round %d of %d" % (number + 1, rounds))
                checkout, installed = _restart(swarm, WAGGLE), _restart(swarm, script)
                results.add(EVENT + "from the checkout", "Waggle", checkout)
                results.add(EVENT + "installed", "Waggle", installed, "s", "no slower")
    finally:
        shutil.rmtree(directory, ignore_errors=True)
        if classes:
            os.remove(classes)
    return results
