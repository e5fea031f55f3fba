"""The recordings that are converted, and the conversions that are known to give a weaker answer."""

import tomllib
from pathlib import Path
from random import Random

from tests.properties.systems.logs import SYSTEMS
from tests.support.paths import SAMPLES

TABLES = tomllib.loads(Path(__file__).with_name("recordings.toml").read_text("utf-8"))


def find_archive(recording):
    """Return the archive of a recording, such as `ordering/late-database` or `lab/startup/run_folder_gone`."""
    (path,) = SAMPLES.glob(f"{recording}/*.tar.*" if recording.startswith("lab/") else f"{recording}.tar.*")
    return path


def list_conversions():
    """Return each pair of a recording and a system."""
    return [(recording, system) for names in TABLES["kinds"].values() for recording in names for system in SYSTEMS]


def draw_conversions(seed):
    """Return one conversion for each kind of fault, each to another system."""
    random = Random(seed)
    systems = random.sample(sorted(SYSTEMS), len(SYSTEMS))
    return [(random.choice(names), system) for names, system in zip(TABLES["kinds"].values(), systems, strict=True)]


def list_known_aspects(recording, system):
    """Return which of the cause, the outages and the steps are known to differ in a conversion."""
    entries = (entry for entry in TABLES["weaker"] if recording in entry["recordings"] and system in entry["systems"])
    return {aspect for entry in entries for aspect in entry["aspects"]}
