"""The client of a database."""

import itertools
import time
from collections.abc import Callable

from tools.lab.client import Client
from tools.lab.journal import Journal
from tools.lab.trial.databases.ledger import Ledger
from tools.lab.trial.databases.sessions import Session

RETRY_S = 0.4


class Writer(Client):
    """Writes five numbered records a second. The service is up while they are acknowledged; none is tried twice."""

    interval_s = 0.2

    def __init__(
        self, service: str, address: str, port: int, journal: Journal, connect: Callable[[str, int], Session]
    ) -> None:
        self.ledger = Ledger()
        self._connect = connect
        self._session: Session | None = None
        self._numbers = itertools.count(1)
        super().__init__(service, address, port, journal)

    def _is_served(self) -> bool:
        try:
            self._session = self._session or self._connect(*self._target)
            self._session.write_record(number := next(self._numbers))
        except OSError:
            if self._session:
                self._session.close()
            self._session = None
            time.sleep(RETRY_S)
            return False
        self.ledger.add(number, time.time())
        return True
