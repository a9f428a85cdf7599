"""Try ports without any credential. This program runs on a node, or on a machine beside the nodes.

The argument is a JSON list of {address, port, protocol, process, name, is_declared, paths, refusal}. The output
has a verdict for each: "closed" if no connection comes about, "demands" if the server is seen to demand a
credential, and otherwise "open". A server whose protocol is unknown counts as open.
"""

import json
import re
import socket
import ssl
import struct
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

SECONDS = 30
PATHS = ("/", "/metrics", "/jmx", "/json/", "/status", "/api/v1/version", "/_cat/indices")
CONTEXT = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
CONTEXT.check_hostname, CONTEXT.verify_mode = False, ssl.CERT_NONE


def connect(target, tls=False):
    plain = socket.create_connection((target["address"], target["port"]), 3)
    plain.settimeout(SECONDS)
    return CONTEXT.wrap_socket(plain) if tls else plain


def ask(target, request, tls=False, until=b""):
    """Return the server's answer; empty if it closes the connection instead."""
    answer = b""
    with connect(target, tls) as link, suppress(ConnectionError, ssl.SSLEOFError):
        link.sendall(request)
        while (part := link.recv(65536)) and until not in (answer := answer + part):
            pass
    return answer


def ssh(target):
    options = ("BatchMode=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "LogLevel=ERROR")
    command = ["ssh", *(f"-o{it}" for it in options), f"-p{target['port']}", f"admin@{target['address']}", "true"]
    return "Permission denied" in subprocess.run(command, capture_output=True, text=True, check=False).stderr


def mysql(target):
    """Log in as root, and as nobody, without a password. The protocol's flags are 4.1, TLS, and plugins."""
    for user in (b"root", b""):
        with connect(target) as plain:
            if plain.recv(4096)[4] == 0xFF:
                continue
            start = struct.pack("<IIB23x", 0x88A01, 1 << 24, 33)
            plain.sendall(b"\x20\0\0\1" + start)
            with CONTEXT.wrap_socket(plain) as link:
                login = start + user + b"\0\0mysql_native_password\0"
                link.sendall(struct.pack("<I", len(login) | 2 << 24) + login)
                while (answer := link.recv(4096))[4] in (0xFE, 1):  # it asks again, for another plugin
                    link.sendall(bytes([0, 0, 0, answer[3] + 1]))
                if answer[4] != 0xFF:
                    return False
    return True


def http(target, tls):
    """Return whether all pages are refused."""
    verdicts = []
    for path in target["paths"] or PATHS:
        request = f"GET {path} HTTP/1.1\r\nHost: {target['address']}\r\nConnection: close\r\n\r\n".encode()
        answer = ask(target, request, tls, b"\0\0\0")
        if not (status := re.match(rb"HTTP/1.. (\d+)", answer)):
            return False
        is_sent_on = re.search(rb"(?im)^location: (https://|\S*/login)", answer) and not (
            tls and b"/login" not in answer
        )
        if (
            int(status[1]) in (401, 403)
            or is_sent_on
            or (target["refusal"] and target["refusal"].encode() in answer)
        ):
            verdicts.append(True)
        elif int(status[1]) < 400:
            verdicts.append(False)
    return bool(verdicts) and all(verdicts)


def redis(target, tls):
    return ask(target, b"INFO\r\n", tls).startswith(b"-NOAUTH")


def memcached(target, tls):
    """Get a key. The status 0x20 of the binary protocol is an authentication error."""
    return ask(target, struct.pack(">BBH4xI12x", 0x80, 0, 3, 3) + b"key", tls)[6:8] == b"\0\x20"


def hadoop_rpc(target):
    """Begin a session without SASL."""
    answer = ask(target, b"hrpc\x09\0\0" + b"\0\0\0\x0c\x08\x08\2\x10\0\x18\5\x22\0\0\0\0", until=b"Available")
    return b"SIMPLE authentication is not enabled" in answer


def hadoop_blocks(target):
    """Begin to read a block. A DataNode that wants SASL first hangs up; any other waits for the rest."""
    with connect(target) as link, suppress(TimeoutError):
        link.settimeout(8)
        link.sendall(b"\0\x1c\x51\x7f")
        with suppress(ConnectionError):
            link.recv(1)
        return True
    return False


def hadoop_shuffle(target):
    """Ask for the output of a task of MapReduce."""
    path = b"/mapOutput?job=job_1_0001&reduce=0&map=attempt_1_0001_m_000000_0"
    request = b"GET " + path + b" HTTP/1.1\r\nname: mapreduce\r\nversion: 1.0.0\r\n\r\n"
    return ask(target, request, tls=True).startswith(b"HTTP/1.1 401")


def spark(target):
    """Ask whether an endpoint exists. Spark answers that only after its challenge."""
    body = b"\0\1\0\0\0\1\0\x11endpoint-verifier"
    request = struct.pack(">QBQI", 21 + len(body), 3, 1, len(body)) + body
    answer = ask(target, request)
    return not answer or bool(re.search(rb"(?i)auth|sasl|challenge", answer))


def crc32c(data):
    crc = 0
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc


def ceph(target):
    """Offer the method "none" (see "msgr2 protocol" in Ceph's manual). The frame with tag 3 refuses it."""

    def frame(tag, payload):
        preamble = struct.pack("<BBIH18xH", tag, 1, len(payload), 8, 0)
        first = bytes(a ^ 0xFF for a in payload[:4]) + payload[4:]  # for a CRC that begins with all bits set
        return preamble + struct.pack("<I", crc32c(preamble)) + payload + struct.pack("<I", crc32c(first))

    with connect(target) as link, link.makefile("rb") as reader:

        def next_frame():
            preamble = reader.read(32)
            return preamble[0], reader.read(struct.unpack_from("<I", preamble, 2)[0] + 4)[:-4]

        reader.read(26)
        link.sendall(b"ceph v2\n" + struct.pack("<HQQ", 16, 1, 0))
        link.sendall(frame(1, b"\x08" + next_frame()[1][1:]))
        name = struct.pack("<BII", 10, 8, 5) + b"admin" + bytes(8)
        link.sendall(frame(2, struct.pack("<IIIII", 1, 2, 2, 1, len(name)) + name))
        return next_frame()[0] == 3


def zabbix(target):
    """Ask an agent for a value, and a server for an agent's items, without TLS."""
    is_agent = target["process"] == "zabbix_agent2"
    body = (
        b"agent.ping"
        if is_agent
        else json.dumps({"request": "active checks", "host": socket.gethostname()}).encode()
    )
    answer = ask(target, b"ZBXD\1" + struct.pack("<Q", len(body)) + body)
    return not answer if is_agent else b"failed" in answer


def quorum_device(target):
    """Ask what it demands. The options 2 and 3 say that it requires TLS, and a client's certificate."""
    answer = ask(target, struct.pack(">HIHH", 0, 8, 1, 4) + b"name")
    return b"\0\2\0\1\2" in answer and b"\0\3\0\1\1" in answer


def tls_state(target):
    """Return "demands" if the server wants a certificate, "tls" if it does not, and "" if it has no TLS."""
    with socket.create_connection((target["address"], target["port"]), 3) as plain:
        plain.settimeout(10)
        try:
            with CONTEXT.wrap_socket(plain) as link:
                link.settimeout(3)
                try:
                    return "tls" if link.recv(1) else "demands"  # with TLS 1.3, it hangs up after the handshake
                except TimeoutError:
                    return "tls"
                except OSError:
                    return "demands"
        except ssl.SSLError as error:
            return "demands" if re.search("CERTIFICATE|ALERT_HANDSHAKE_FAILURE", str(error)) else ""
        except OSError:
            return ""


def demands_credential(target):
    if target["process"].startswith("zabbix"):
        return zabbix(target)
    if target["process"] == "corosync-qnetd":
        return quorum_device(target)
    with connect(target) as link, suppress(TimeoutError, ConnectionError):
        link.settimeout(SECONDS if target["process"].startswith(("sshd", "ceph", "mysql")) else 3)
        greeting = link.recv(8)
        link.close()
        for is_it, probe in ((b"SSH-", ssh), (b"ceph", ceph)):
            if greeting.startswith(is_it):
                return probe(target)
        if greeting[3:4] == b"\0" and greeting[4:5] in (b"\x0a", b"\xff"):
            return mysql(target)
    if (state := tls_state(target)) == "demands":
        return True
    name, tls = target["name"], bool(state)
    if target["process"] == "memcached":
        return memcached(target, tls)
    if name.startswith("Spark") and "page" not in name:
        return spark(target)
    if name.startswith("Hadoop") and target["port"] == 13562:
        return hadoop_shuffle(target)
    if name.startswith("Hadoop") and not tls and not target["address"].startswith("127."):
        return hadoop_blocks(target) if target["port"] == 9866 else hadoop_rpc(target)
    if name.startswith(("cache", "Sentinel")) or "-cache of" in name:
        return redis(target, tls)
    return http(target, tls)


def datagrams_are_answered(target):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as link, suppress(OSError):
        link.settimeout(2)
        link.connect((target["address"], target["port"]))
        for request in (b"\x1b" + bytes(47), b"\0\1\0\0\0\1\0\0stats\r\n"):
            link.send(request)
        return bool(link.recv(1000))
    return False


def verdict(target):
    if target["protocol"] == "udp":
        return "open" if datagrams_are_answered(target) else "closed"
    try:
        connect(target).close()
    except OSError:
        return "closed"
    try:
        return "demands" if not target["is_declared"] and demands_credential(target) else "open"
    except (OSError, IndexError) as error:
        return f"open, or not understood: {error!r}"


with ThreadPoolExecutor(24) as pool:
    print(json.dumps(list(pool.map(verdict, json.loads(sys.argv[1])))))
