"""The clients of `make soak`: one for each address, which writes a row a second and never retries.

    clients.py NAME ROOT_CERTIFICATE ADDRESS...

Every other row goes by HTTPS. The rest goes to the published port, where no Traefik retries.
Each request prints: START END MACHINE ROW ok|failed TEXT, with times in milliseconds since 1970.
The input line `surge` adds requests that cost CPU time and have the row 0; `calm` ends them.
The program ends with its input.
"""

import http.client
import itertools
import socket
import ssl
import sys
import threading
import time

NAME, ROOT, *ADDRESSES = sys.argv[1:]
TLS = ssl.create_default_context(cafile=ROOT)
SURGE = threading.Event()
PRINTING = threading.Lock()


def request(machine: int, row: int) -> None:
    start = time.time()
    connection = http.client.HTTPConnection(ADDRESSES[machine - 1], timeout=30)
    try:
        if row // len(ADDRESSES) % 2:
            plain = socket.create_connection((connection.host, 443), connection.timeout)
            connection.sock = TLS.wrap_socket(plain, server_hostname=NAME)
        connection.request("POST", f"/write/{row}" if row else "/work", headers={"Host": NAME})
        response = connection.getresponse()
        body = " ".join(response.read().decode().split())
        if response.status == 200:
            result = f"ok {body}/{response.getheader('X-Page')}"
        else:
            result = f"failed {response.status} {body[:200]}"
    except (OSError, http.client.HTTPException) as error:
        result = f"failed {error!r}"
    finally:
        connection.close()
    with PRINTING:
        print(int(start * 1000), int(time.time() * 1000), machine, row, result, flush=True)


def write(machine: int) -> None:
    time.sleep(machine / len(ADDRESSES))
    for row in itertools.count(machine, len(ADDRESSES)):
        request(machine, row)
        time.sleep(1)


def surge() -> None:
    for machine in itertools.cycle(range(1, len(ADDRESSES) + 1)):
        SURGE.wait()
        request(machine, 0)
        time.sleep(0.1)


def main() -> None:
    for machine in range(1, len(ADDRESSES) + 1):
        threading.Thread(target=write, args=(machine,), daemon=True).start()
    threading.Thread(target=surge, daemon=True).start()
    for line in sys.stdin:
        if line.strip() == "surge":
            SURGE.set()
        else:
            SURGE.clear()
    PRINTING.acquire()  # no line is cut short


if __name__ == "__main__":
    main()
