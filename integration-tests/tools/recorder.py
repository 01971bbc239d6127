"""The proxy that the recordings were made with: between a client (TCP on 127.0.0.1) and a socket.

It passes bytes on as they are, and parses HTTP only after the connections have ended. So it cannot
change what client and server say to each other.
"""
import base64, json, select, socket, threading, time
from urllib.parse import urlsplit, parse_qsl


class Conn:
    def __init__(self, n):
        self.n = n
        self.c2s = []      # (time, bytes)
        self.s2c = []
        self.closed_by = None
        self.done = threading.Event()


class Recorder:
    def __init__(self, sock_path, on_answer):
        """on_answer is given all bytes that the server sends, on the thread of their connection."""
        self.on_answer = on_answer
        self.sock_path = sock_path
        self.conns = []
        self.stopping = False

    def start(self, port=0):
        self.srv = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
        self.srv.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.srv.bind(("127.0.0.1", port))
        self.srv.listen(64)
        self.port = self.srv.getsockname()[1]
        self.t0 = time.time()
        threading.Thread(target=self._accept, daemon=True).start()
        return self.port

    def _accept(self):
        while True:
            try:
                c, _ = self.srv.accept()
            except OSError:
                return
            conn = Conn(len(self.conns))
            self.conns.append(conn)
            threading.Thread(target=self._relay, args=(c, conn), daemon=True).start()

    def _relay(self, c, conn):
        s = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        try:
            s.connect(self.sock_path)
        except OSError:
            conn.closed_by = "upstream unreachable"
            c.close()
            conn.done.set()
            return
        c.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        socks = [c, s]
        while socks:
            r, _, _ = select.select(socks, [], [], 0.5)
            if self.stopping and not r:
                break
            for x in r:
                try:
                    d = x.recv(65536)
                except OSError:
                    d = b""
                other = s if x is c else c
                if not d:
                    if conn.closed_by is None:
                        conn.closed_by = "client" if x is c else "server"
                    socks.remove(x)
                    try:
                        other.shutdown(socket.SHUT_WR)
                    except OSError:
                        pass
                    continue
                (conn.c2s if x is c else conn.s2c).append((time.time(), d))
                try:
                    other.sendall(d)
                    if x is s:
                        self.on_answer(d)
                except OSError:
                    pass
            if conn.closed_by == "client":
                break          # Go clients close the whole connection
        for x in (c, s):
            try:
                x.close()
            except OSError:
                pass
        conn.done.set()

    def stop(self, wait=1.0):
        self.srv.close()
        end = time.time() + wait
        for k in self.conns:
            k.done.wait(max(0, end - time.time()))
        self.stopping = True
        for k in self.conns:
            k.done.wait(1.5)
        ex = []
        for k in self.conns:
            ex += parse_conn(k, self.t0)
        ex.sort(key=lambda e: e["t_ms"])
        for i, e in enumerate(ex):
            e["n"] = i + 1
        return [dict(n=e.pop("n"), **e) for e in ex]


class Stream:
    """bytes with arrival times"""
    def __init__(self, parts):
        self.parts = parts
        self.data = b"".join(d for _, d in parts)
        self.marks = []
        o = 0
        for t, d in parts:
            self.marks.append((o, o + len(d), t))
            o += len(d)

    def time_at(self, off):
        for a, b, t in self.marks:
            if a <= off < b:
                return t
        return self.marks[-1][2] if self.marks else None


def parse_headers(block):
    lines = block.split(b"\r\n")
    first = lines[0].decode("latin-1")
    h = []
    for l in lines[1:]:
        if b":" in l:
            k, v = l.split(b":", 1)
            h.append((k.decode("latin-1").strip(), v.decode("latin-1").strip()))
    return first, h


def hget(h, name):
    for k, v in h:
        if k.lower() == name:
            return v
    return None


def read_body(st, off, h, until_eof, no_body=False):
    """-> (bytes, next_offset, pieces[(offset,bytes)], complete, framing)"""
    data = st.data
    if no_body:
        return b"", off, [], True, "none"
    if (hget(h, "transfer-encoding") or "").lower() == "chunked":
        out, pieces = b"", []
        while True:
            e = data.find(b"\r\n", off)
            if e < 0:
                return out, len(data), pieces, False, "chunked"
            try:
                n = int(data[off:e].split(b";")[0], 16)
            except ValueError:
                return out, len(data), pieces, False, "chunked"
            if n == 0:
                e2 = data.find(b"\r\n\r\n", e)
                nxt = e2 + 4 if e2 == e else e + 4
                return out, nxt, pieces, True, "chunked"
            body = data[e + 2:e + 2 + n]
            pieces.append((e + 2, body))
            out += body
            if len(body) < n:
                return out, len(data), pieces, False, "chunked"
            off = e + 2 + n + 2
    cl = hget(h, "content-length")
    if cl is not None:
        n = int(cl)
        b = data[off:off + n]
        return b, off + n, [(off, b)] if b else [], len(b) == n, "content-length"
    if until_eof:
        b = data[off:]
        pieces = [(a, data[max(a, off):z]) for a, z, _ in st.marks if z > off]
        return b, len(data), pieces, True, "until close"
    return b"", off, [], True, "none"


def as_body(b, ctype=""):
    if not b:
        return {}
    ctype = (ctype or "").split(";")[0].strip()
    try:
        text = b.decode("utf-8")
    except UnicodeDecodeError:
        return {"bytes": len(b), "base64": base64.b64encode(b).decode()}
    if "\x00" in text or ctype in ("application/vnd.docker.raw-stream", "application/vnd.docker.multiplexed-stream"):
        return {"bytes": len(b), "base64": base64.b64encode(b).decode()}
    if text[:1] in "{[\"n0123456789tf":
        try:
            return {"bytes": len(b), "json": json.loads(text)}
        except ValueError:
            pass
        lines = [l for l in text.split("\n") if l.strip()]
        try:
            return {"bytes": len(b), "json_lines": [json.loads(l) for l in lines]}
        except ValueError:
            pass
    return {"bytes": len(b), "text": text}


def headers_dict(h):
    d = {}
    for k, v in h:
        d[k] = (d[k] + ", " + v) if k in d else v
    return d


def parse_conn(conn, t0):
    req, rsp = Stream(conn.c2s), Stream(conn.s2c)
    ex, ro, so = [], 0, 0
    ms = lambda t: None if t is None else int((t - t0) * 1000)
    while True:
        e = req.data.find(b"\r\n\r\n", ro)
        if e < 0:
            break
        start = ro
        line, rh = parse_headers(req.data[ro:e])
        try:
            method, target, proto = line.split(" ", 2)
        except ValueError:
            break
        body, ro, _, _, _ = read_body(req, e + 4, rh, False)
        u = urlsplit(target)
        item = {
            "connection": conn.n, "t_ms": ms(req.time_at(start)),
            "request": {"method": method, "target": target, "path": u.path},
        }
        if u.query:
            item["request"]["query"] = dict(parse_qsl(u.query, keep_blank_values=True))
            if "filters" in item["request"]["query"]:
                try:
                    item["request"]["filters_decoded"] = json.loads(item["request"]["query"]["filters"])
                except ValueError:
                    pass
        item["request"]["headers"] = headers_dict(rh)
        if body:
            item["request"]["body"] = as_body(body, hget(rh, "content-type"))
        # response
        e = rsp.data.find(b"\r\n\r\n", so)
        if e < 0:
            item["response"] = {"none": "connection closed (by %s) before any response" % conn.closed_by}
            ex.append(item)
            continue
        st_off = so
        line, sh = parse_headers(rsp.data[so:e])
        parts = line.split(" ", 2)
        status = int(parts[1])
        nobody = method == "HEAD" or status in (204, 304)
        b, so, pieces, complete, framing = read_body(rsp, e + 4, sh, True, nobody)
        r = {"status": status, "reason": parts[2] if len(parts) > 2 else "", "headers": headers_dict(sh),
             "t_first_byte_ms": ms(rsp.time_at(st_off)), "t_end_ms": ms(rsp.time_at(min(so, len(rsp.data)) - 1)),
             "framing": framing}
        if not complete:
            r["incomplete"] = "connection ended by %s while the body was still open" % conn.closed_by
        if b:
            r["body"] = as_body(b, hget(sh, "content-type"))
            first, last = rsp.time_at(pieces[0][0]), rsp.time_at(pieces[-1][0])
            if len(pieces) > 1 and last - first > 0.02:
                r["pieces_ms_len"] = [[ms(rsp.time_at(o)), len(p)] for o, p in pieces]
        item["response"] = r
        ex.append(item)
    return ex
