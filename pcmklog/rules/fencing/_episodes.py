"""Find the fencing episodes that a rule has to report, and the timeline entry for each finding.

An episode is a series of attempts to fence one node, up to a success or a long pause.
"""

from collections.abc import Iterator

from pcmklog.model import EntryName
from pcmklog.rules.engine.events import name_entry, select_entries
from pcmklog.state.fencing.episodes import FencingEpisode, list_fencing_episodes
from pcmklog.store import Store

REQUESTS = ("fencing-decided", "fencing-requested")
SUCCESSES = ("fenced", "fencing-confirmed")


def select_episodes(store: Store, *kinds: str) -> Iterator[tuple[FencingEpisode, EntryName | None]]:
    """Yield each episode that has a timeline entry of one of these `kinds`, with the first such entry.

    Lines without a time have no timeline entries, so an episode with such lines is yielded even without an entry.
    """
    entries = {proof: entry for entry in select_entries(store, *kinds, with_routine=True) for proof in entry.proofs}
    for episode in list_fencing_episodes(store):
        if cited := [entries[row.id] for row in episode.rows if row.id in entries]:
            yield episode, name_entry(cited[0])
        elif any(row.ts is None for row in episode.rows):
            yield episode, None
