"""What the scanner needs of a search for secrets; `report/privacy/secrets/search.py` knows what a secret is."""

from typing import Protocol

import numpy as np

from pcmklog.ingest.scanner.matcher import Hits
from pcmklog.model import FrameSecrets


class SecretCollector(Protocol):
    """Searches each frame in the process that scans it, and gathers the results in the one that stores them."""

    def find(self, text: bytes, hits: Hits | None = None) -> FrameSecrets:
        """Search the text of a frame; `hits` are those of `markers.SECRET_WORDS` in it, if they are known."""
        ...

    def sieve_twins(self, text: bytes, hits: Hits, originals: np.ndarray) -> Hits:
        """Return the hits that `find` needs; the line of each differs only in its numbers from that of its original."""
        ...

    def add(self, chunk: tuple[int, int], secrets: FrameSecrets, frame: bytes) -> None:
        """Take over what was found in the next frame; `chunk` is its source and first line."""
