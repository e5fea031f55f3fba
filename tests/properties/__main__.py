"""Try every variation on more bundles or seeds than the tests do: `python -m tests.properties BUNDLE...`."""

import argparse
import sys
from pathlib import Path

from tests.properties.trial import list_differences
from tests.properties.variations import CUTS, VARIATIONS

parser = argparse.ArgumentParser(prog="python -m tests.properties", description=__doc__)
parser.add_argument("bundles", nargs="+", type=Path, help="bundles whose clocks showed UTC")
parser.add_argument("--seed", type=int, default=0)
parser.add_argument("--only", action="append", choices=[*VARIATIONS, *CUTS])
options = parser.parse_args()
failed = False
for bundle in options.bundles:
    for variation in options.only or [*VARIATIONS, *CUTS]:
        for difference in list_differences(bundle, variation, options.seed):
            failed = True
            print(f"{bundle.name}, {variation}: {difference}", flush=True)
sys.exit(failed)
