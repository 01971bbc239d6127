"""Connects to PostgreSQL. PGHOST, PGUSER and libpq's other variables say where."""

import os
from pathlib import Path

import psycopg


def connect() -> psycopg.Connection:
    """Returns a new connection. As a `with` block, it commits and closes at the end."""
    return psycopg.connect(
        password=Path(os.environ["POSTGRES_PASSWORD_FILE"]).read_text().rstrip("\n"),
        # A dead machine closes no connection. These give it up after about ten seconds.
        connect_timeout=5,
        keepalives_idle=5,
        keepalives_interval=2,
        tcp_user_timeout=10_000,
    )
