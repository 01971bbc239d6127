"""Applies schema.sql. A new release of the site starts only after this has succeeded."""

import sys
import time
from pathlib import Path

import psycopg

from database import connect

deadline = time.monotonic() + 60  # outlasts a failover
while True:
    try:
        with connect() as db:
            db.execute(Path(__file__).with_name("schema.sql").read_text())
        break
    except psycopg.OperationalError as error:
        print(error, file=sys.stderr)
        if time.monotonic() > deadline:
            sys.exit("The migration has given up. Check the service db, and deploy again.")
        time.sleep(2)
print("The schema is up to date.")
