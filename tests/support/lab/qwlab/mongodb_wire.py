"""A minimal MongoDB client for the lab: BSON, OP_MSG and SCRAM-SHA-256."""

import base64
import functools
import hashlib
import hmac
import os
import socket
import struct
from typing import NamedTuple

from . import ask

_OP_MSG = 2013
_NUMBERS = {0x01: "<d", 0x08: "<?", 0x10: "<i", 0x12: "<q"}
_OPAQUE_SIZES = {0x07: 12, 0x09: 8, 0x11: 8, 0x13: 16}


class Opaque(NamedTuple):
    """An ObjectId, date, timestamp or decimal, kept as it came so that it can be sent back."""

    kind: int
    data: bytes


def encode(document):
    body = b""
    for key, value in document.items():
        kind, data = _encode_value(value)
        body += bytes([kind]) + str(key).encode() + b"\0" + data
    return struct.pack("<i", len(body) + 5) + body + b"\0"


def _encode_value(value):
    match value:
        case Opaque():
            return value
        case None:
            return 0x0A, b""
        case bool():
            return 0x08, bytes([value])
        case int():
            return (0x10, struct.pack("<i", value)) if abs(value) < 2**31 else (0x12, struct.pack("<q", value))
        case float():
            return 0x01, struct.pack("<d", value)
        case str():
            return 0x02, struct.pack("<i", len(value.encode()) + 1) + value.encode() + b"\0"
        case bytes():
            return 0x05, struct.pack("<iB", len(value), 0) + value
        case list():
            return 0x04, encode(dict(enumerate(value)))
    return 0x03, encode(value)


def decode(data):
    document, at = {}, 4
    while kind := data[at]:
        end = data.index(b"\0", at + 1)
        key = data[at + 1 : end].decode()
        document[key], size = _decode_value(kind, data, end + 1)
        at = end + 1 + size
    return document


def _decode_value(kind, data, at):
    """The value and its size."""
    if kind in _NUMBERS:
        return struct.unpack_from(_NUMBERS[kind], data, at)[0], struct.calcsize(_NUMBERS[kind])
    if kind in _OPAQUE_SIZES:
        return Opaque(kind, data[at : at + _OPAQUE_SIZES[kind]]), _OPAQUE_SIZES[kind]
    if kind in (0x0A, 0x7F, 0xFF):
        return None, 0
    (size,) = struct.unpack_from("<i", data, at)
    if kind == 0x02:
        return data[at + 4 : at + 3 + size].decode(errors="replace"), 4 + size
    if kind == 0x05:
        return data[at + 5 : at + 5 + size], 5 + size
    inner = decode(data[at : at + size])
    return (list(inner.values()) if kind == 0x04 else inner), size


_salted = functools.cache(hashlib.pbkdf2_hmac)


class Client:
    """One connection to one server. `login` is (database, user, password). A failed command is NotReady."""

    def __init__(self, address, port, login=None, context=None, timeout=30):
        try:
            self._socket = socket.create_connection((address, port), timeout=timeout)
            if context:
                self._socket = context.wrap_socket(self._socket)
        except OSError as problem:
            raise ask.NotReady(str(problem)) from None
        self._replies = self._socket.makefile("rb")
        try:
            if login:
                self._log_in(*login)
        except ask.NotReady:
            self.__exit__()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._replies.close()
        self._socket.close()

    def exchange(self, command, database="admin"):
        """The reply as BSON, whether the command succeeded or not."""
        body = struct.pack("<IB", 0, 0) + encode(command | {"$db": database})
        try:
            self._socket.sendall(struct.pack("<iiii", 16 + len(body), 1, 0, _OP_MSG) + body)
            (size,) = struct.unpack("<i", self._replies.read(4))
            return self._replies.read(size - 4)[17:]
        except (OSError, struct.error) as problem:
            raise ask.NotReady(str(problem)) from None

    def run(self, command, database="admin"):
        reply = decode(self.exchange(command, database))
        if not reply["ok"] or "writeConcernError" in reply or "writeErrors" in reply:
            raise ask.NotReady(
                f"{next(iter(command))}: {reply.get('errmsg') or reply.get('writeConcernError') or reply['writeErrors']}"
            )
        return reply

    def _log_in(self, database, user, password):
        first = f"n={user},r={os.urandom(12).hex()}"
        start = self.run(
            {
                "saslStart": 1,
                "mechanism": "SCRAM-SHA-256",
                "payload": f"n,,{first}".encode(),
                "options": {"skipEmptyExchange": True},
            },
            database,
        )
        challenge = dict(part.split("=", 1) for part in start["payload"].decode().split(","))
        key = hmac.digest(
            _salted("sha256", password.encode(), base64.b64decode(challenge["s"]), int(challenge["i"])),
            b"Client Key",
            "sha256",
        )
        final = f"c=biws,r={challenge['r']}"
        signature = hmac.digest(
            hashlib.sha256(key).digest(), f"{first},{start['payload'].decode()},{final}".encode(), "sha256"
        )
        proof = base64.b64encode(bytes(a ^ b for a, b in zip(key, signature, strict=True))).decode()
        step = {"saslContinue": 1, "conversationId": start["conversationId"]}
        if not self.run(step | {"payload": f"{final},p={proof}".encode()}, database)["done"]:
            self.run(step | {"payload": b""}, database)
