"""A shop that takes orders. It has no login: everybody can place them and read them."""

from threading import BoundedSemaphore
from typing import Any

import psycopg
from flask import Flask, redirect, render_template, request
from flask.typing import ResponseReturnValue
from psycopg.rows import dict_row
from werkzeug.exceptions import BadRequest, HTTPException, ServiceUnavailable

from database import connect

ITEM_LENGTH = 200
PAGE_SIZE = 1000
# PostgreSQL allows 100, and four replicas run during an update.
CONNECTIONS = BoundedSemaphore(20)

app = Flask(__name__, template_folder=".")
app.config["MAX_CONTENT_LENGTH"] = 4096


def query(statement: str, *values: object) -> list[dict[str, Any]]:
    """Returns the rows after the commit. A new connection each time finds a new primary."""
    if not CONNECTIONS.acquire(blocking=False):
        raise ServiceUnavailable("The shop is busy. Try again in a moment.")
    try:
        with connect() as db:
            return db.cursor(row_factory=dict_row).execute(statement, values).fetchall()
    except psycopg.Error as error:
        app.logger.error("%s", error)
        # Never repeat the statement: a commit without an answer may have happened.
        raise ServiceUnavailable("The database is away. Check the list before you order again.")
    finally:
        CONNECTIONS.release()


def is_browser() -> bool:
    return "text/html" in request.headers.get("Accept", "")


@app.get("/")
def page() -> ResponseReturnValue:
    orders = query("select id, item from orders order by id desc limit 20")
    placed = request.args.get("placed", type=int)
    return render_template("index.html", orders=orders, placed=placed, length=ITEM_LENGTH)


@app.post("/orders")
def place_order() -> ResponseReturnValue:
    item = request.form.get("item", "").strip()
    if not 0 < len(item) <= ITEM_LENGTH or "\0" in item:
        raise BadRequest(f"Send the form field item, with 1 to {ITEM_LENGTH} characters.")
    [order] = query("insert into orders (item) values (%s) returning id", item)
    return redirect(f"/?placed={order['id']}", 303) if is_browser() else (order, 201)


@app.get("/orders")
def list_orders() -> ResponseReturnValue:
    """Lists the oldest orders. ?after=ID gives the next page."""
    after = request.args.get("after", "0")
    if not after.isdecimal() or len(after) > 18:
        raise BadRequest("after must be the id of an order.")
    statement = "select id, item from orders where id > %s order by id limit %s"
    return query(statement, int(after), PAGE_SIZE)


@app.get("/health")
def health() -> ResponseReturnValue:
    """Leaves the database out: a failed check kills the task, which brings no database back."""
    return "ok\n"


@app.errorhandler(HTTPException)
def refuse(error: HTTPException) -> ResponseReturnValue:
    return error if is_browser() else ({"error": error.description}, error.code)
