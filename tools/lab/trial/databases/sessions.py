"""As much of the databases' protocols as a client needs to write and read numbered records."""

import socket
import struct
from abc import ABC, abstractmethod

USER, PASSWORD = "app", "Orders-41"
TIMEOUT_S = 2.5
NOTE = "x" * 200  # so that a table soon needs another page


class RefusalError(OSError):
    """The server has answered with an error."""


class Session(ABC):
    """One connection. Each method raises OSError if the server refuses, or is silent for too long."""

    def __init__(self, address: str, port: int) -> None:
        self._socket = socket.create_connection((address, port), TIMEOUT_S)
        self._stream = self._socket.makefile("rb")
        try:
            self._log_in()
        except OSError:
            self.close()
            raise

    def close(self) -> None:
        self._stream.close()
        self._socket.close()

    @abstractmethod
    def write_record(self, number: int) -> None:
        """Return when the server has acknowledged the record."""

    @abstractmethod
    def list_records(self) -> set[int]:
        """Return the numbers of all records."""

    @abstractmethod
    def read_state(self) -> tuple[bool, int]:
        """Return whether the server is a primary, and the number of its newest record."""

    @abstractmethod
    def _log_in(self) -> None:
        """Do what the server expects before the first request."""

    def _receive(self, size: int) -> bytes:
        data = self._stream.read(size)
        if len(data) < size:
            raise ConnectionResetError("the server has closed the connection")
        return data


class SqlSession(Session):
    """A database with the table `records`."""

    primary_test: str  # an expression that is 1 on a primary

    def write_record(self, number: int) -> None:
        self._query(f"INSERT INTO records VALUES ({number:d}, '{NOTE}')")  # noqa: S608 (a number and a constant)

    def list_records(self) -> set[int]:
        return set(self._query("SELECT n FROM records"))

    def read_state(self) -> tuple[bool, int]:
        (value,) = self._query(f"SELECT 2 * COALESCE(MAX(n), 0) + {self.primary_test} FROM records")  # noqa: S608
        return bool(value % 2), value // 2

    @abstractmethod
    def _query(self, sql: str) -> list[int]:
        """Run a statement, and return the numbers in its only column."""


class PostgresSession(SqlSession):
    """Protocol 3.0, for a user whom pg_hba.conf trusts."""

    primary_test = "(NOT pg_is_in_recovery())::int"

    def _log_in(self) -> None:
        body = struct.pack("!HH", 3, 0) + f"user\0{USER}\0database\0postgres\0\0".encode()
        self._exchange(b"", body)

    def _query(self, sql: str) -> list[int]:
        return self._exchange(b"Q", sql.encode() + b"\0")

    def _exchange(self, kind: bytes, body: bytes) -> list[int]:
        self._socket.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        rows: list[int] = []
        while True:
            kind, size = struct.unpack("!cI", self._receive(5))
            body = self._receive(size - 4)
            if kind == b"E":
                raise RefusalError(body.replace(b"\0", b" ").decode(errors="replace"))
            if kind == b"D":
                rows.append(int(body[6:]))  # after the count of columns, and the length of the first
            if kind == b"Z":
                return rows


class MariadbSession(SqlSession):
    """Protocol 4.1, for a user without a password."""

    primary_test = "(@@read_only IN ('0', 'OFF'))"
    CAPABILITIES = 0x8 | 0x200 | 0x8000  # names a database, protocol 4.1, a length before the password

    def _log_in(self) -> None:
        self._read_packet()
        self._send_packet(1, struct.pack("<IIB23x", self.CAPABILITIES, 1 << 24, 8) + f"{USER}\0\0{USER}\0".encode())
        self._read_packet()

    def _query(self, sql: str) -> list[int]:
        self._send_packet(0, b"\x03" + sql.encode())
        if self._read_packet().startswith(b"\0"):  # there are no rows
            return []
        self._read_list()  # the columns
        return [int(row[1:]) for row in self._read_list()]

    def _send_packet(self, sequence: int, body: bytes) -> None:
        self._socket.sendall(len(body).to_bytes(3, "little") + bytes([sequence]) + body)

    def _read_packet(self) -> bytes:
        body = self._receive(int.from_bytes(self._receive(4)[:3], "little"))
        if body.startswith(b"\xff"):
            raise RefusalError(body[3:].decode(errors="replace"))
        return body

    def _read_list(self) -> list[bytes]:
        packets = []
        while not (packet := self._read_packet()).startswith(b"\xfe"):
            packets.append(packet)
        return packets


class RedisSession(Session):
    """Inline commands on the list `records`."""

    def write_record(self, number: int) -> None:
        self._ask(f"RPUSH records {number}")

    def list_records(self) -> set[int]:
        return set(map(int, self._ask("LRANGE records 0 -1")))

    def read_state(self) -> tuple[bool, int]:
        is_primary = b"role:master" in self._ask("INFO replication")[0]
        return is_primary, max(map(int, self._ask("LRANGE records -3 -1")), default=0)

    def _log_in(self) -> None:
        self._ask(f"AUTH {USER} {PASSWORD}")

    def _ask(self, command: str) -> list[bytes]:
        self._socket.sendall(command.encode() + b"\r\n")
        return self._read_reply()

    def _read_reply(self) -> list[bytes]:
        kind, rest = self._receive(1), self._stream.readline()
        if kind == b"-" or not rest.endswith(b"\n"):
            raise RefusalError(rest.decode(errors="replace"))
        if kind == b"*":
            return [value for _ in range(int(rest)) for value in self._read_reply()]
        return [self._receive(int(rest) + 2)[:-2] if kind == b"$" else rest.strip()]
