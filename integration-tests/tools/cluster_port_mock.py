"""cluster_port_mock.py DIR: a manager's cluster port, as far as a tunnel can tell.

It requires a certificate of DIR/ca.pem. It answers /_ping with the status in DIR/status, and
refuses all other requests with a message that names the client.
"""

import http.server
import json
import os
import ssl
import sys
from pathlib import Path


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        name = dict(part[0] for part in self.connection.getpeercert()["subject"])["commonName"]
        body = json.dumps({"message": f"the mock has heard {name}"}).encode()
        self.send_response(int(Path("status").read_text()) if self.path == "/_ping" else 403)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET


os.chdir(sys.argv[1])
context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile="ca.pem")
context.load_cert_chain("cert.pem", "key.pem")
context.verify_mode = ssl.CERT_REQUIRED
server = http.server.ThreadingHTTPServer(("0.0.0.0", 2377), Handler)
server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
