"""Find and keep the analyses of one command."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Self

from pcmklog.database import atomic_write
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES
from pcmklog.ingest.time.display import choose_display_zone
from pcmklog.model import Bundle
from pcmklog.query.cache import entry, keys
from pcmklog.query.cache.folder import open_folder, prune_entries
from pcmklog.query.key_options import KeyOptions
from pcmklog.store import Store

NOTICE = "The logs are cached in {} until unused for two days; see `pcmklog cache --help`."
NOTICE_GIVEN = "notice-given"


class CachedBundle:
    """The place of a bundle in the cache, whether it is there yet or not."""

    def __init__(self, path: Path, inputs: Sequence[Path], options: KeyOptions) -> None:
        self.path, self._inputs, self._options = path, inputs, options
        self._store: Store | None = None
        self._kept_results: dict[str, bytes] = {}

    def open(self) -> tuple[Store, Bundle] | None:
        """Return the store with all derived tables and earlier results, and the bundle; None if it has to be read."""
        if found := entry.open_entry(self.path):
            self._store = store = found[0]
            store.zone = choose_display_zone(store, self._options.get("display_tz"))
            file = self._locate_results(store)
            self._kept_results = entry.read_results(file) if file else {}
            store.results.add_pickled(self._kept_results)
        return found

    def keep(self, store: Store, bundle: Bundle) -> None:
        """Begin to write a store whose tables were just derived, unless it is only a paste or a read failed."""
        if not bundle.has_system_error and sum(row.lines or 0 for row in store.sources) > MAX_PASTE_LINES:
            self._store = store
            with suppress(OSError):
                entry.start_writing(self.path, store, bundle, self._inputs, self._is_current)

    def finish(self) -> bool:
        """Wait for the writing, and add the new results; return whether the bundle is in the cache."""
        if self._store is None:
            return False
        self._store.join_background()
        if not self.path.is_dir():
            return False
        file = self._locate_results(self._store)
        if file and (new := self._store.results.pickle_new(self._kept_results)) and self._is_current():
            entry.write_results(file, self._kept_results | new)
        return True

    def abandon(self) -> None:
        """Stop the writing."""
        if self._store:
            self._store.join_background(interrupt=True)

    def _locate_results(self, store: Store) -> Path | None:
        """Return the file with the results for these options.  Options that lead to the same zone share a file."""
        key = keys.compute_results_key(self._options, store.zone)
        return self.path / f"results-{key}" if key else None

    def _is_current(self) -> bool:
        return keys.compute_bundle_key(self._inputs, self._options) == self.path.name


class CacheSession:
    """The bundles of one command.  `say` tells the user, once, that there is a cache."""

    def __init__(self, say: Callable[[str], None] | None = None) -> None:
        self.say = say
        self._bundles: list[CachedBundle] = []
        self.has_kept = False

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> None:
        """Complete the entries, also after a mistyped name or time; but not after a signal."""
        bundles, self._bundles = self._bundles, []
        for bundle in bundles:
            if isinstance(error, KeyboardInterrupt):
                bundle.abandon()
            elif bundle.finish():
                self.has_kept = True
                prune_entries(bundle.path.parent)
                if error is None:  # an error stays one sentence
                    self._give_notice(bundle.path.parent)

    def locate(self, paths: Sequence[Path], options: KeyOptions) -> CachedBundle | None:
        """Return the place of a bundle; None if it is not to be cached, or there is no folder."""
        if not (key := keys.compute_bundle_key(paths, options)) or not (folder := open_folder(create=True)):
            return None
        if any(folder.resolve().is_relative_to(path.resolve()) for path in paths):  # it would become a part of it
            return None
        self._bundles.append(CachedBundle(folder / key, paths, options))
        return self._bundles[-1]

    def _give_notice(self, folder: Path) -> None:
        with suppress(OSError):
            if self.say:
                (folder / NOTICE_GIVEN).touch(atomic_write.PRIVATE, exist_ok=False)
                self.say(NOTICE.format(folder))
