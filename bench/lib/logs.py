"""A search of kept logs beside zgrep, and what searching and keeping cost the rest of a node."""

import contextlib
import glob
import gzip
import os
import random
import shutil
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import builds
import writes
from machines import CannotRun, eventually, own_megabytes, say
from report import Results
from swarms import WaggleSwarm

MB, GB = 10**6, 10**9
FILE_BYTES, FILES_PER_TASK, WEB_REPLICAS = 15_625_000, 16, 4  # web has 1 GB of lines
SECOND = 10**9
TEXT = "order 1234 "
PAGES = ("/", "/cart", "/api/orders/%d", "/api/products/%d", "/static/app.%x.js", "/search?q=%x")
AGENTS = (
    "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0",
    "Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 Mobile/15E148",
    "curl/8.14.1",
)
TRACE = ["java.net.SocketTimeoutException: Read timed out"] + [
    f"\tat shop.checkout.Payments.charge{depth}(Payments.java:{40 + 7 * depth})"
    for depth in range(20)
]


def entry(draw: random.Random) -> list[str]:
    """What a web application prints: mostly requests, some events as JSON, a few stack traces."""
    kind, number, request = draw.random(), draw.randrange(10**4, 10**6), draw.getrandbits(64)
    if kind < 0.002:
        return [f"err {line}" for line in [f"ERROR payment failed for order {number}", *TRACE]]
    if kind < 0.3:
        event = f'"msg":"order {number} is paid","cents":{draw.randrange(10**5)}'
        return [f'out {{"level":"info","logger":"shop.Checkout",{event},"request":"{request:x}"}}']
    page = draw.choice(PAGES)
    page = page % number if "%" in page else page
    client = f"203.0.{draw.randrange(256)}.{draw.randrange(256)}"
    answer = f"200 {draw.randrange(50_000)} {draw.randrange(300)}ms"
    return [f'out {client} "GET {page} HTTP/1.1" {answer} "{draw.choice(AGENTS)}" {request:x}']


def write_task(directory: Path) -> list[tuple[int, int, Path]]:
    """One task's files, each with its first and last time. Each has one line with TEXT."""
    draw, files = random.Random(1), []
    now = time.time_ns() - 2 * 86400 * SECOND
    for number in range(FILES_PER_TASK):
        content, times = bytearray(), []
        texts = [f"err ERROR payment failed for {TEXT}of a guest"]
        while len(content) < FILE_BYTES:
            for text in texts:
                now += draw.randrange(SECOND // 10)
                stamp = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(now // SECOND))
                content += f"{stamp}.{now % SECOND:09}Z {text}\n".encode()
                times.append(now)
            texts = entry(draw)
        path = directory / f"{number}.gz"
        path.write_bytes(gzip.compress(content, compresslevel=1))
        files.append((times[0], times[-1], path))
    return files


class Bench:
    """One node. Its stack `shop` is gone, and `blog` has one service."""

    def __init__(self, swarm: WaggleSwarm, results: Results) -> None:
        self.swarm, self.results = swarm, results
        self.logs = Path(swarm.data(1), "agent", "logs", swarm.node_id(1))
        self.environment = dict(swarm.build.environment(), DOCKER_HOST="unix://" + swarm.socket(1))

    def add(self, event: str, value: float, unit: str = "s", goal: str = "") -> None:
        self.results.add(event, self.swarm.label, value, unit, goal)

    def waggle(self, *words: str) -> str:
        return builds.run(self.swarm.build.script, *words, environment=self.environment)

    def plant(self, files: list[tuple[int, int, Path]]) -> None:
        """Replicas that ran at the same time, until the stack has 1 GB of files."""
        self.waggle("settings", "logs-max-size=2GB")
        self.swarm.kill_manager(1)
        for task in range(round(GB / sum(path.stat().st_size for _, _, path in files))):
            directory = self.logs / "shop" / ("shop_web" if task < WEB_REPLICAS else "shop_api")
            directory.mkdir(parents=True, exist_ok=True)
            for first, last, path in files:
                name = f"{first}_{last}_{files[0][0] // 10**6}_task_{task + 1}_{task:025}.gz"
                shutil.copy(path, directory / name)
        os.sync()
        self.swarm.boot(1)
        self.swarm.until_whole()
        eventually("the node's first line", lambda: TEXT in self.search("web", "--until", "47h"))

    def search(self, *words: str) -> str:
        return self.waggle("stack", "logs", "--stack", "shop", "--grep", TEXT, *words)

    def zgrep(self, service: str, *options: str) -> str:
        files = glob.glob(f"{self.logs}/shop/shop_{service}/*.gz")
        return builds.run("zgrep", "-hF", *options, TEXT, *files)

    def compare(self, title: str, service: str, *options: str) -> None:
        services = [] if service == "*" else [service]
        by_hand, expected = timed(lambda: self.zgrep(service, *options))
        with self.growth(title):
            seconds, found = timed(lambda: self.search(*services, *options))
        if found.count(TEXT) != expected.count(TEXT):
            raise CannotRun(f"{title}: the search and zgrep have found different lines")
        self.add(f"{title}: zgrep -F", by_hand)
        self.add(f"{title}: the command", seconds)
        self.add(f"{title}: ratio", seconds / by_hand, "times", "≤ 2")

    @contextlib.contextmanager
    def growth(self, title: str) -> Iterator[None]:
        pid = self.swarm.manager_pid(1)
        sizes = [own_megabytes(pid)]

        def sample() -> None:
            time.sleep(0.5)
            sizes.append(own_megabytes(pid))

        with repeating(sample):
            yield
        self.add(f"{title}: the node's own memory grows by", max(sizes) - sizes[0], "MB")

    def read_all(self) -> None:
        title = "1 GB of lines, all sent to a client"

        def read() -> int:
            target = "/waggle/v1/stacks/shop/logs?service=shop_web&since=1"
            with self.swarm.api(1).stream(target) as answer:
                return sum(map(len, iter(lambda: answer.read(MB), b"")))

        with self.growth(title):
            began = time.monotonic()
            if read() < GB / 2:
                raise CannotRun(f"{title}: lines are missing")
        self.add(title, time.monotonic() - began)

    def write(self) -> None:
        """zgrep shows what any program costs that takes a core. Short turns share the noise."""
        beside: dict[str, Callable[[], object]] = {
            "alone": lambda: time.sleep(0.5),
            "beside a search": lambda: self.search("web"),
            "beside zgrep": lambda: self.zgrep("web"),
        }
        sockets = [self.swarm.socket(1)]
        writes.load(self.swarm, writes.CLIENTS, writes.SECONDS, writes.WARMUP, sockets)
        for clients in (1, writes.CLIENTS) * 3:
            for name, action in beside.items():
                with repeating(action):
                    done = writes.load(self.swarm, clients, 3, 1, sockets)
                self.add(f"{clients} writing, {name}: writes a second", done["rate"], "")
                self.add(f"{clients} writing, {name}: 99th percentile", done["p99"], "ms")

    def release(self, keep: str, lines: Path) -> None:
        """Only the first task prints, and says in the shared directory when it is done."""
        title = f"a log of 500 MB, keep-logs={keep}"
        self.waggle("settings", f"keep-logs={keep}")
        shared = Path(self.swarm.directory, keep)
        shared.mkdir()
        builds.run("sh", "-c", f"zcat {lines} | cut -d ' ' -f 3- >{shared}/lines")
        copies = round(500 * MB / (shared / "lines").stat().st_size)
        script = f"""[ -e done ] || for n in $(seq {copies}); do cat lines; done
            echo the end; touch done; exec sleep 9999"""
        self.docker(
            *("service", "create", "--detach", "--no-resolve-image", "--name", f"blog_{keep}"),
            *("--label", "com.docker.stack.namespace=blog", "--init", "--workdir", "/shared"),
            *("--mount", f"type=bind,source={shared},target=/shared", "busybox"),
            *("sh", "-c", script),
        )
        eventually("the task has printed", (shared / "done").exists, 600, 0.5)
        os.sync()
        old = self.swarm.containers([1])
        began = time.monotonic()
        self.docker("service", "update", "--detach", "--force", f"blog_{keep}")
        eventually(
            "the next task runs",
            lambda: self.swarm.containers([1]) - old and self.swarm.running(1, f"blog_{keep}"),
        )
        self.add(f"{title}: an update → the next task runs", time.monotonic() - began)
        self.docker("service", "rm", f"blog_{keep}")
        engine = self.swarm.engine(1)
        eventually("no container", lambda: not engine.get("/containers/json?all=1"), 900, 0.5)
        self.add(f"{title}: … and a removal → no container is left", time.monotonic() - began)
        search = ("stack", "logs", "--stack", "blog", "--grep", "the end")
        if keep == "on" and "| the end" not in self.waggle(*search):
            raise CannotRun("the last line of the large log is not kept")

    def docker(self, *words: str) -> None:
        builds.run("docker", *words, environment=self.environment)


def timed(action: Callable[[], str]) -> tuple[float, str]:
    began = time.monotonic()
    output = action()
    return time.monotonic() - began, output


@contextlib.contextmanager
def repeating(action: Callable[[], object]) -> Iterator[None]:
    done = threading.Event()

    def repeat() -> None:
        while not done.is_set():
            action()

    with ThreadPoolExecutor(1) as pool:
        repeated = pool.submit(repeat)
        try:
            yield
        finally:
            done.set()
        repeated.result()


def run(rounds: int) -> Results:
    results = Results("kept logs, one node", (WaggleSwarm.label,))
    with tempfile.TemporaryDirectory() as directory:
        files = write_task(Path(directory))
        for number in range(rounds):
            say(f"logs, round {number + 1} of {rounds}")
            with WaggleSwarm(1) as swarm:
                bench = Bench(swarm, results)
                bench.plant(files)
                bench.compare("1 GB of lines", "web")
                bench.compare("1 GB of lines, -i -C 20", "web", "-i", "-C", "20")
                bench.compare("1 GB of files", "*")
                bench.read_all()
                bench.write()
                bench.release("on", files[0][2])
                bench.release("off", files[0][2])
    return results
