"""A version of Waggle to measure: a built node, and the script that belongs to it."""

import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from machines import ROOT, CannotRun

# Where an installation and a checkout have their node.
PLACES = ("lib", "ear/target/node")


@dataclass(frozen=True)
class Build:
    node: str

    @property
    def script(self) -> str:
        """A node that was copied out of its tree gets this checkout's."""
        node = os.path.realpath(self.node)
        roots = [node.removesuffix(place) for place in PLACES if node.endswith("/" + place)]
        scripts = (os.path.join(root, "bin", "waggle") for root in [*roots, ROOT])
        return next(filter(os.path.exists, scripts))

    def environment(self) -> dict[str, str]:
        return dict(os.environ, WAGGLE_HOME=os.path.realpath(self.node))

    def prepare(self) -> None:
        run(self.script, "prepare", environment=self.environment())


def run(*command: str, environment: dict[str, str] | None = None) -> str:
    done = subprocess.run(
        command, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    )
    if done.returncode != 0:
        raise CannotRun(f"{' '.join(command)} failed:\n{done.stdout}")
    return done.stdout


def find(path: str, label: str) -> Build:
    """An archive of `make dist` is unpacked to target/bench/LABEL."""
    if os.path.isfile(path):
        tree = Path(ROOT, "target", "bench", label)
        shutil.rmtree(tree, ignore_errors=True)
        tree.mkdir(parents=True)
        run("tar", "-xf", path, "-C", str(tree), "--strip-components=1")
        path = str(tree)
    for place in (".", *PLACES):
        if Path(path, place, "manager.war").exists():
            return Build(str(Path(path, place).resolve()))
    raise CannotRun(f"no built node in {path}: name an archive, or a directory that has one")
