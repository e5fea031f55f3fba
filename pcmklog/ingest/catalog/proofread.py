"""Check a catalogue for entries that no line can reach, or that do not recognise their own sample.

The user's entries are proofread when they are loaded, for a mistake in them must be told; those of the package by
its tests, for it would cost every run a second to find nothing.
"""

from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise

from pcmklog.ingest.catalog import HOLE, Catalog, Template
from pcmklog.model import PcmklogError
from pcmklog.words import ranges

FILLING = {"int": "7", "word": "vip", None: "some text"}


def check_user_templates(catalog: Catalog) -> None:
    """Raise PcmklogError, with one sentence, for the first mistake in the user's message templates."""
    own = [template for template in catalog.templates if template.user]
    for mistake in find_mistakes(own, catalog.templates):
        raise PcmklogError(f"the message file {mistake}")


def find_mistakes(checked: list[Template], all_: tuple[Template, ...]) -> Iterator[str]:
    """Yield a sentence for each faulty template in `checked`, which is compared with all templates.

    For example `own.toml, entry 2 (some.event) is wrong: ...`.
    """
    by_literal: dict[bytes, list[Template]] = defaultdict(list)
    for template in all_:
        by_literal[template.literal].append(template)
    for template in checked:
        text = template.sample or HOLE.sub(lambda hole: FILLING[hole[2]], template.text)
        fitting = _match_templates(text, by_literal)
        why = _check_versions(template) or _check_reachable(template, text, fitting)
        if why:
            yield f"{template.where} is wrong: {why}"


def _match_templates(text: str, by_literal: dict[bytes, list[Template]]) -> list[Template]:
    """Return the templates that match a text, in the order in which they are chosen."""
    raw = text.encode()
    possible = [template for literal, group in by_literal.items() if literal in raw for template in group]
    possible.sort(key=lambda template: (-template.rank, not template.user, template.id))
    return [t for t in possible if (t.pattern.search(raw) if t.anywhere else t.pattern.match(raw))]


def _check_reachable(template: Template, text: str, fitting: list[Template]) -> str:
    """Say why the entry would not recognise its own text; empty if it would."""
    if template not in fitting:
        return f"the sample {text!r} does not fit its template {template.text!r}"
    rivals = [t for t in fitting if t is not template and t.rank >= template.rank and _share_emitter(t, template)]
    # The user may give a wording of ours another kind: that is how an entry of ours is replaced.
    rivals = [t for t in rivals if t.user == template.user or t.rank > template.rank]
    if not rivals:
        return ""
    rival = rivals[0]
    if HOLE.sub("<>", rival.text) == HOLE.sub("<>", template.text):
        return f"it has the wording {template.text!r}, as {rival.where} has"
    taken = "it is shadowed: its sample" if rival.rank > template.rank else "it is ambiguous:"
    return f"{taken} {text!r} also fits {rival.text!r} of {rival.where}"


def _share_emitter(a: Template, b: Template) -> bool:
    """Return whether one program may log both; an entry without emitter fits any."""
    return not a.emitter or not b.emitter or bool(set(a.emitter) & set(b.emitter))


def _check_versions(template: Template) -> str:
    """Say what is wrong with the releases, whose syntax the loader has checked."""
    if not template.versions:
        return ""
    if not template.product:
        return "it has versions but no `from` that names the product"
    known = ranges(template.versions)
    rising = all(low <= high for low, high in known) and all(a[1] < b[0] for a, b in pairwise(known))
    return "" if rising else f"the versions {template.versions!r} are not in ascending order"
