"""The application of `make soak`. It never retries, so each fault below it reaches a client."""

import os
import threading
import time
from pathlib import Path
from typing import Any, Callable

import psycopg2  # type: ignore
import redis  # type: ignore

TIMEOUT = 15
PASSWORD = Path("/run/secrets/db_password").read_text()
RELEASE = f"{os.environ['BUILD']}/{Path('/run/secrets/token').read_text()}"


class Database:
    """One connection, kept for as long as it works."""

    def __init__(self, host: str) -> None:
        self.host = host
        self.lock = threading.Lock()
        self.connection: Any = None

    def query(self, sql: str, *values: int) -> list[int]:
        with self.lock:
            try:
                if self.connection is None:
                    self.connection = psycopg2.connect(
                        host=self.host,
                        user="postgres",
                        password=PASSWORD,
                        connect_timeout=TIMEOUT,
                        tcp_user_timeout=TIMEOUT * 1000,
                        keepalives_idle=TIMEOUT,
                        keepalives_interval=1,
                    )
                    self.connection.autocommit = True
                with self.connection.cursor() as cursor:
                    cursor.execute(sql, values)
                    return [row[0] for row in cursor]
            except psycopg2.Error:
                self.connection = None
                raise


DATABASE = Database("db")


def write(number: int) -> str:
    with redis.Redis("cache", socket_timeout=TIMEOUT) as cache:
        cache.set(str(number), 1, ex=60)
    DATABASE.query("insert into numbered values (%s) returning n", number)
    return RELEASE


def work() -> str:
    until = time.thread_time() + 0.05
    while time.thread_time() < until:
        pass
    return RELEASE


def answer(path: str) -> str:
    if path.startswith("/write/"):
        return write(int(path.removeprefix("/write/")))
    if path == "/rows":
        return "\n".join(map(str, DATABASE.query("select n from numbered")))
    if path == "/ticks":
        minutes = "select distinct extract(epoch from at)::bigint / 60 from ticks"
        return "\n".join(map(str, Database("reports").query(minutes)))
    return work() if path == "/work" else RELEASE


def serve(request: dict[str, Any], respond: Callable[..., Any]) -> list[bytes]:
    try:
        status, body = "200 OK", answer(request["PATH_INFO"]).encode()
    except (psycopg2.Error, redis.RedisError) as error:
        status, body = "503 Service Unavailable", repr(error).encode()
    respond(status, [("Content-Length", str(len(body)))])
    return [body]
