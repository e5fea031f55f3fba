"""The lines of a failed operation that have a meaning, with the agent that they belong to."""

from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.incidents.failures.agent_lines import find_agent_name, guess_software, is_of_agent, read_meaning
from pcmklog.incidents.failures.line_ties import load_vocabulary
from pcmklog.incidents.failures.ranking import Telling
from pcmklog.model import Finding, Line
from pcmklog.parsers.software.facts import Software, find_software
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents
from pcmklog.store import Store


class Utterance(NamedTuple):
    """A line of an `agent` or of its service, or the reason that the cluster recorded for the result."""

    text: str
    meaning: LineMeaning
    agent: str
    proof: int | Line | None
    at: float | None

    @property
    def software(self) -> Software:
        """What the file of the agent says."""
        return find_software(self.agent)


def list_utterances(store: Store, finding: Finding, lines: Sequence[Telling], agent: str = "") -> list[Utterance]:
    """Return what has a meaning other than noise, the most telling first; the `agent` is looked up unless given."""
    own = [one.line for one in lines if one.is_cause]
    said = [(line.message, is_of_agent(line.program), line.proof, line.ts) for line in own]
    agent = agent or find_agent_name([*(line.program for line in own), finding.quote])
    agent = agent or Arguments(EvidenceEvents(store, [finding]), finding).get("agent") or ""
    software = find_software(agent) if agent or not finding.quote else guess_software(finding.quote)
    is_wording = not load_vocabulary("results").search(finding.quote)  # else it is the cluster's name of a result
    quoted = [(finding.quote, is_wording, next(iter(finding.evidence), None), finding.at)] if finding.quote else []
    return [
        Utterance(text, meaning, agent or software.name, proof, at)
        for text, is_agent, proof, at in (*said, *quoted)
        if (meaning := read_meaning(software, text, is_of_agent=is_agent)) and meaning.means != "noise"
    ]
