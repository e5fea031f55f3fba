"""Show what the working tree prints differently from a commit.  Exit status: 0 nothing, 1 something, 2 not compared."""

import argparse
import json
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from random import Random

from platformdirs import user_cache_path

from tools.compare_outputs.differences import Difference, compare_records, group_differences, write_group
from tools.compare_outputs.inputs import SAMPLES, Input, find_inputs, write_pastes
from tools.compare_outputs.records import KNOWN_FILE, VIEWS, load_record
from tools.compare_outputs.trees import copy_commit, copy_working_tree, record_tree


def build_parser() -> argparse.ArgumentParser:
    """Return the parser of the command line."""
    parser = argparse.ArgumentParser(prog="python -m tools.compare_outputs", description=__doc__)
    add = parser.add_argument
    add("commit", help="release 0.7.0 or later")
    add("folders", nargs="*", type=Path, metavar="DIR", help="cases, archives or pastes beside the samples")
    add("--only", nargs="+", default=[""], metavar="TEXT", help="only the inputs whose name has one of these")
    add("--draw", type=int, metavar="N", help="only so many inputs, at random")
    add("--seed", type=int, default=0, help="of the draw")
    add("--views", nargs="+", choices=VIEWS, default=VIEWS, metavar="VIEW", help=f"only some of: {', '.join(VIEWS)}")
    add("--full", action="store_true", help="shorten no difference")
    add("--unreached", action="store_true", help="list the sources and entries that answered for no input")
    add("--keep", type=Path, default=user_cache_path("pcmklog-outputs"), metavar="DIR", help="default: %(default)s")
    return parser


def choose_inputs(options: argparse.Namespace) -> dict[str, Input]:
    """Return the wanted inputs by their keys.  A larger draw has the inputs of a smaller one with its seed."""
    inputs = [*find_inputs(SAMPLES, SAMPLES), *write_pastes(options.keep / "pastes")]
    for folder in map(Path.resolve, options.folders):
        inputs += find_inputs(folder, folder.parent)
    inputs = [case for case in inputs if any(text in case.name for text in options.only)]
    inputs.sort(key=lambda case: Random(f"{options.seed} {case.name}").random())  # noqa: S311 - no secret
    return {case.compute_key(): case for case in sorted(inputs[: options.draw])}


def list_differences(inputs: Mapping[str, Input], before: Path, after: Path) -> Iterator[tuple[str, Difference]]:
    """Yield each difference between two folders of records, with the name of its input."""
    for key, case in inputs.items():
        for difference in compare_records(load_record(before / key), load_record(after / key)):
            yield case.name, difference


def write_unreached(keys: Iterable[str], folder: Path) -> Iterator[str]:
    """Yield the sources and entries that offered no claim or remedy: the comparison says nothing about them."""
    reached = {name for key in keys for name in load_record(folder / key).reached}
    for kind, names in json.loads((folder / KNOWN_FILE).read_text()).items():
        unreached = [name for name in names if name not in reached]
        yield f"No input reaches {len(unreached)} of {len(names)} {kind}: {', '.join(unreached)}"


def main(arguments: Sequence[str] | None = None) -> int:
    """Record both trees side by side, and print their differences."""
    parser = build_parser()
    options = parser.parse_args(arguments)
    options.keep = options.keep.resolve()
    try:
        options.keep.mkdir(mode=0o700, parents=True, exist_ok=True)  # the records quote logs
        if not (inputs := choose_inputs(options)):
            parser.exit(2, "No input was chosen.\n")
        with tempfile.TemporaryDirectory() as work, ThreadPoolExecutor() as pool:
            trees = copy_commit(options.commit, Path(work, "before")), copy_working_tree(Path(work, "after"))
            before, after = pool.map(lambda tree: record_tree(tree, inputs, options.keep), trees)
    except (OSError, subprocess.CalledProcessError) as error:
        parser.exit(2, f"Nothing was compared: {error}\n")
    groups = group_differences(list_differences(inputs, before, after))
    groups = [group for group in groups if group.example.view in options.views]
    lines = [line for group in groups for line in write_group(group, is_full=options.full)]
    if options.unreached:
        lines += write_unreached(inputs, after)
    lines.append(f"{len({name for group in groups for name in group.names})} of {len(inputs)} inputs differ.")
    sys.stdout.writelines(f"{line}\n" for line in lines)
    return 1 if groups else 0


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # for `| head`
    sys.exit(main())
