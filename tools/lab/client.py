"""A client of a service, which tells the outages as a user saw them."""

import socket
import threading
import time
from typing import NamedTuple

from tools.lab.journal import Journal

INTERVAL_S = 0.5


class Outage(NamedTuple):
    """A time in which no connection could be made, in seconds since 1970."""

    service: str
    began: float
    ended: float | None


class Client:
    """Opens a TCP connection twice a second. Whatever listens there counts as the service."""

    interval_s = INTERVAL_S

    def __init__(self, service: str, address: str, port: int, journal: Journal) -> None:
        self.service = service
        self.is_up = False
        self.outages: list[Outage] = []
        self._target = (address, port)
        self._journal = journal
        self.is_stopped = False
        self._thread = threading.Thread(target=self._probe, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """Return when the last request has ended."""
        self.is_stopped = True
        self._thread.join()

    def _probe(self) -> None:
        while not self.is_stopped:
            began = time.time()
            if self._is_served() != self.is_up:
                self._record_change(round(began, 1))
            time.sleep(max(0, began + self.interval_s - time.time()))

    def _is_served(self) -> bool:
        try:
            socket.create_connection(self._target, INTERVAL_S).close()
        except OSError:
            return False
        return True

    def _record_change(self, at: float) -> None:
        if self.is_up:
            self.outages.append(Outage(self.service, at, None))
        elif self.outages:
            self.outages[-1] = self.outages[-1]._replace(ended=at)
        self.is_up = not self.is_up
        self._journal.add("client", f"{self.service} is {'up' if self.is_up else 'down'}")
